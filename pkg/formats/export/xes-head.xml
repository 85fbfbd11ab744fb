<?xml version="1.0" encoding="UTF-8"?>
<log xes.version="1849.2016" xes.features="" xmlns="http://www.xes-standard.org/">
 <extension name="Concept" prefix="concept" uri="http://www.xes-standard.org/concept.xesext"></extension>
 <extension name="Time" prefix="time" uri="http://www.xes-standard.org/time.xesext"></extension>
 <global scope="trace">
  <string key="concept:name" value=""></string>
 </global>
 <global scope="event">
  <string key="concept:name" value=""></string>
  <date key="time:timestamp" value="1970-01-01T00:00:00Z"></date>
 </global>
 <classifier name="Event" keys="concept:name"></classifier>
