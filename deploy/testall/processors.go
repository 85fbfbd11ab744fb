package main

import (
	"fmt"
	"os"
	"strings"
)

// processorTime is how the processors have spent their time since the machine started, in ticks.
type processorTime struct {
	idle   float64 // with nothing to do, or waiting for a disk
	stolen float64 // working for other virtual machines
	total  float64
}

// readProcessorTime reads the counters of the Linux kernel. They are zero elsewhere.
func readProcessorTime() processorTime {
	content, _ := os.ReadFile("/proc/stat")
	return parseProcessorTime(string(content))
}

func parseProcessorTime(stat string) processorTime {
	var user, nice, system, idle, disk, interrupts, softInterrupts, stolen float64
	_, err := fmt.Sscan(strings.TrimPrefix(stat, "cpu"), &user, &nice, &system, &idle, &disk,
		&interrupts, &softInterrupts, &stolen)
	if err != nil {
		return processorTime{}
	}
	return processorTime{
		idle: idle + disk, stolen: stolen, total: user + nice + system + idle + disk + interrupts + softInterrupts + stolen,
	}
}

// since describes which shares of the time after an earlier reading were idle and stolen, or returns "" if unknown.
func (t processorTime) since(earlier processorTime) string {
	total := t.total - earlier.total
	if total <= 0 {
		return ""
	}
	idle, stolen := 100*(t.idle-earlier.idle)/total, 100*(t.stolen-earlier.stolen)/total
	return fmt.Sprintf("processors idle %2.0f %%, used by other machines %2.0f %%", idle, stolen)
}
