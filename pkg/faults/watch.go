//go:build linux && amd64

package faults

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
	"syscall"
	"unsafe"

	"golang.org/x/sys/unix"
)

// Recording of disk operations. The kernel passes the program's system calls to this process (seccomp_unotify(2)),
// which executes them on its behalf, one at a time, and records them. This works for unmodified programs in Go and
// C, without privileges. Nothing is really synced, so a run is faster than normal.

const (
	notifyRecv   = 0xc0502100 // SECCOMP_IOCTL_NOTIF_RECV
	notifySend   = 0xc0182101
	notifyAddFD  = 0x40182103
	notifyFlags  = 0x40082104
	listenerFrom = 3 // the socket through which Launch passes its listener
)

// notification is the kernel's struct seccomp_notif.
type notification struct {
	id    uint64
	pid   uint32
	flags uint32
	nr    int32
	arch  uint32
	ip    uint64
	args  [6]uint64
}

type response struct {
	id    uint64
	value int64
	err   int32
	flags uint32
}

type addFD struct {
	id                      uint64
	flags, src, fd, fdFlags uint32
}

// watched lists the recorded system calls that change a disk.
var watched = []uint32{
	unix.SYS_WRITE, unix.SYS_PWRITE64, unix.SYS_FSYNC, unix.SYS_FDATASYNC, unix.SYS_FTRUNCATE, unix.SYS_TRUNCATE, unix.SYS_FALLOCATE,
	unix.SYS_RENAME, unix.SYS_RENAMEAT, unix.SYS_RENAMEAT2, unix.SYS_UNLINK, unix.SYS_UNLINKAT, unix.SYS_RMDIR,
	unix.SYS_MKDIR, unix.SYS_MKDIRAT, unix.SYS_LINK, unix.SYS_LINKAT,
}

// unsupported lists further ones that fail as if the kernel did not support them; programs then use those above.
var unsupported = []uint32{unix.SYS_COPY_FILE_RANGE, unix.SYS_IO_URING_SETUP, unix.SYS_OPENAT2}

// filter returns the BPF program with which the kernel selects the calls. It ignores files that are opened without
// O_CREAT and O_TRUNC.
func filter() []unix.SockFilter {
	ret := func(what uint32) unix.SockFilter { return unix.SockFilter{Code: unix.BPF_RET | unix.BPF_K, K: what} }

	load := func(at uint32) unix.SockFilter {
		return unix.SockFilter{Code: unix.BPF_LD | unix.BPF_W | unix.BPF_ABS, K: at}
	}

	unless := func(nr uint32) unix.SockFilter {
		return unix.SockFilter{Code: unix.BPF_JMP | unix.BPF_JEQ | unix.BPF_K, K: nr, Jf: 1}
	}

	f := []unix.SockFilter{load(0)}
	for _, nr := range watched {
		f = append(f, unless(nr), ret(unix.SECCOMP_RET_USER_NOTIF))
	}

	for _, nr := range unsupported {
		f = append(f, unless(nr), ret(unix.SECCOMP_RET_ERRNO|uint32(unix.ENOSYS)))
	}

	return append(f,
		unix.SockFilter{Code: unix.BPF_JMP | unix.BPF_JEQ | unix.BPF_K, K: unix.SYS_OPENAT, Jf: 3},
		load(32), // lower half of the flags
		unix.SockFilter{Code: unix.BPF_JMP | unix.BPF_JSET | unix.BPF_K, K: unix.O_CREAT | unix.O_TRUNC, Jf: 1},
		ret(unix.SECCOMP_RET_USER_NOTIF),
		ret(unix.SECCOMP_RET_ALLOW))
}

// Launch replaces the current process with a recorded program: args[0] with the arguments args. The process that
// Run starts must call it first. It returns only on error.
func Launch(args []string) error {
	runtime.LockOSThread()
	if err := unix.Prctl(unix.PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0); err != nil {
		return err
	}

	f := filter()
	program := unix.SockFprog{Len: uint16(len(f)), Filter: &f[0]}
	listener, _, no := unix.Syscall(unix.SYS_SECCOMP, unix.SECCOMP_SET_MODE_FILTER,
		unix.SECCOMP_FILTER_FLAG_NEW_LISTENER|unix.SECCOMP_FILTER_FLAG_WAIT_KILLABLE_RECV, uintptr(unsafe.Pointer(&program)))
	if no != 0 {
		return fmt.Errorf("faults: this system lets nobody watch a disk: %w", no)
	}
	if err := unix.Sendmsg(listenerFrom, []byte{1}, unix.UnixRights(int(listener)), nil, 0); err != nil {
		return err
	}

	unix.CloseOnExec(listenerFrom)
	return syscall.Exec(args[0], args, os.Environ())
}

// Run starts cmd, whose process must call Launch, and records its operations below root until it ends. It returns
// ErrNowhere if the system does not support recording.
func Run(cmd *exec.Cmd, root string) (*Disk, error) {
	d, err := newDisk(root)
	if err != nil {
		return nil, err
	}

	pair, err := unix.Socketpair(unix.AF_UNIX, unix.SOCK_SEQPACKET|unix.SOCK_CLOEXEC, 0)
	if err != nil {
		return nil, err
	}

	theirs := os.NewFile(uintptr(pair[1]), "listener")
	cmd.ExtraFiles = []*os.File{theirs}
	err = cmd.Start()
	_ = theirs.Close()
	defer unix.Close(pair[0])

	if err != nil {
		return nil, err
	}

	room := make([]byte, unix.CmsgSpace(4))
	_, n, _, _, err := unix.Recvmsg(pair[0], make([]byte, 1), room, 0)
	if err != nil || n == 0 {
		return nil, errors.Join(ErrNowhere, err, cmd.Wait())
	}

	messages, err := unix.ParseSocketControlMessage(room[:n])
	if err != nil {
		return nil, err
	}

	fds, err := unix.ParseUnixRights(&messages[0])
	if err != nil {
		return nil, err
	}

	process, err := unix.PidfdOpen(cmd.Process.Pid, 0)
	if err != nil {
		return nil, err
	}

	w := &watcher{disk: d, listener: fds[0], process: process, pid: cmd.Process.Pid}
	go w.watch()
	return d, nil
}

// watcher executes the system calls of one program.
type watcher struct {
	disk              *Disk
	listener, process int
	pid               int
}

func (w *watcher) watch() {
	runtime.LockOSThread() // SYNC_WAKE_UP switches directly between threads, so this goroutine keeps its thread
	defer unix.Close(w.listener)
	defer unix.Close(w.process)

	_, _, _ = unix.Syscall(unix.SYS_IOCTL, uintptr(w.listener), notifyFlags, unix.SECCOMP_USER_NOTIF_FD_SYNC_WAKE_UP)
	for {
		ready := []unix.PollFd{{Fd: int32(w.listener), Events: unix.POLLIN}}
		if _, err := unix.Poll(ready, -1); err == unix.EINTR {
			continue
		} else if err != nil || ready[0].Revents&unix.POLLIN == 0 { // the program has ended
			return
		}

		var n notification
		if _, _, no := unix.Syscall(unix.SYS_IOCTL, uintptr(w.listener), notifyRecv, uintptr(unsafe.Pointer(&n))); no != 0 {
			continue // the caller was killed meanwhile
		}

		r := response{id: n.id}
		switch value, err := w.do(&n); {
		case err == errSent:
			continue
		case err == errNotOurs:
			r.flags = unix.SECCOMP_USER_NOTIF_FLAG_CONTINUE
		case err != nil:
			r.err = -int32(errnoOf(err))
		default:
			r.value = value
		}

		_, _, _ = unix.Syscall(unix.SYS_IOCTL, uintptr(w.listener), notifySend, uintptr(unsafe.Pointer(&r)))
	}
}

var (
	errNotOurs = errors.New("not on this disk")
	errSent    = errors.New("answered already")
)

func errnoOf(err error) syscall.Errno {
	var no syscall.Errno
	if errors.As(err, &no) {
		return no
	}
	return unix.EIO
}

// do executes a system call if it concerns the recorded folder.
func (w *watcher) do(n *notification) (int64, error) {
	a := n.args
	here := int32(unix.AT_FDCWD)
	at := func(i int) int32 { return int32(a[i]) }
	switch n.nr {
	case unix.SYS_WRITE:
		return w.onFile(n, Op{Kind: Write, at: -1}, a[1], a[2])
	case unix.SYS_TRUNCATE:
		return w.truncate(n)
	case unix.SYS_PWRITE64:
		return w.onFile(n, Op{Kind: Write, at: int64(a[3])}, a[1], a[2])
	case unix.SYS_FSYNC, unix.SYS_FDATASYNC:
		return w.onFile(n, Op{Kind: Sync}, 0, 0)
	case unix.SYS_FTRUNCATE:
		return w.onFile(n, Op{Kind: Truncate, at: int64(a[1])}, 0, 0)
	case unix.SYS_FALLOCATE:
		return 0, unix.EOPNOTSUPP // programs then write instead, or do without
	case unix.SYS_OPENAT:
		return w.open(n)
	case unix.SYS_RENAME:
		return w.onNames(n, Rename, here, a[0], here, a[1])
	case unix.SYS_RENAMEAT, unix.SYS_RENAMEAT2:
		if n.nr == unix.SYS_RENAMEAT2 && a[4] != 0 {
			return 0, unix.EINVAL
		}
		return w.onNames(n, Rename, at(0), a[1], at(2), a[3])
	case unix.SYS_LINK:
		return w.onNames(n, Link, here, a[0], here, a[1])
	case unix.SYS_LINKAT:
		return w.onNames(n, Link, at(0), a[1], at(2), a[3])
	case unix.SYS_UNLINK, unix.SYS_RMDIR:
		return w.onNames(n, Remove, here, a[0], 0, 0)
	case unix.SYS_UNLINKAT:
		return w.onNames(n, Remove, at(0), a[1], 0, 0)
	case unix.SYS_MKDIR:
		return w.onNames(n, Make, here, a[0], 0, a[1])
	case unix.SYS_MKDIRAT:
		return w.onNames(n, Make, at(0), a[1], 0, a[2])
	}

	return 0, errNotOurs
}

// truncate changes the length of a file given by its path.
func (w *watcher) truncate(n *notification) (int64, error) {
	path, err := w.path(unix.AT_FDCWD, n.args[0])
	if err != nil {
		return 0, err
	}

	fd, err := unix.Open(path, unix.O_WRONLY|unix.O_CLOEXEC, 0)
	if err != nil {
		return 0, err
	}

	return w.onOpen(n, fd, Op{Kind: Truncate, at: int64(n.args[1])}, 0, 0)
}

// onFile executes an operation on an open file of the program.
func (w *watcher) onFile(n *notification, o Op, from, size uint64) (int64, error) {
	fd, err := unix.PidfdGetfd(w.process, int(int32(n.args[0])), 0)
	if err != nil {
		return 0, errNotOurs // the kernel will return the same error
	}
	return w.onOpen(n, fd, o, from, size)
}

// onOpen executes an operation on fd, records it, and closes fd.
func (w *watcher) onOpen(n *notification, fd int, o Op, from, size uint64) (int64, error) {
	defer unix.Close(fd)

	var stat unix.Stat_t
	if unix.Fstat(fd, &stat) != nil || stat.Mode&unix.S_IFMT != unix.S_IFREG && stat.Mode&unix.S_IFMT != unix.S_IFDIR {
		return 0, errNotOurs
	}

	d := w.disk
	d.mu.Lock()
	defer d.mu.Unlock()

	if o.node = d.nodes[stat.Ino]; o.node == nil {
		return 0, errNotOurs
	}

	name, _ := os.Readlink(fmt.Sprintf("/proc/self/fd/%d", fd))
	o.Path = strings.TrimSuffix(d.relativePath(name), " (deleted)")
	flags, _ := unix.FcntlInt(uintptr(fd), unix.F_GETFL, 0)
	if o.Kind == Write {
		o.data = make([]byte, size)
		if err := w.read(from, o.data); err != nil {
			return 0, err
		}
		if o.at < 0 {
			if o.at, _ = unix.Seek(fd, 0, 1); flags&unix.O_APPEND != 0 {
				o.at = stat.Size
			}
		}
	}

	if err := d.refused(o); err != nil {
		if o.Kind == Sync {
			o.failed = true
			d.ops = append(d.ops, o)
		}
		return 0, err
	}

	done, err := 0, error(nil)
	switch {
	case o.Kind == Truncate:
		err = unix.Ftruncate(fd, o.at)
	case n.nr == unix.SYS_WRITE:
		done, err = unix.Write(fd, o.data)
	case n.nr == unix.SYS_PWRITE64:
		done, err = unix.Pwrite(fd, o.data, o.at)
	}

	if err != nil {
		return 0, err
	}
	if o.Kind == Write {
		o.data = o.data[:done]
	}

	d.ops = append(d.ops, o)
	if o.Kind == Write && flags&(unix.O_SYNC|unix.O_DSYNC) != 0 {
		o = Op{Kind: Sync, Path: o.Path, node: o.node}
		err := d.refused(o)
		o.failed = err != nil
		if d.ops = append(d.ops, o); err != nil {
			return 0, err
		}
	}

	return int64(done), nil
}

// refused returns the error with which an operation must fail, if any. The caller holds the lock.
func (d *Disk) refused(o Op) error {
	if d.refuse == nil {
		return nil
	}
	if no := d.refuse(o); no != 0 {
		return no
	}
	return nil
}

// open opens a file with O_CREAT or O_TRUNC and passes the descriptor to the program.
func (w *watcher) open(n *notification) (int64, error) {
	path, err := w.path(int32(n.args[0]), n.args[1])
	if err != nil {
		return 0, err
	}

	d := w.disk
	d.mu.Lock()
	defer d.mu.Unlock()

	parent := d.folder(path)
	if parent == nil {
		return 0, errNotOurs
	}

	flags, below := int(n.args[2]), d.relativePath(path)
	before, missing := os.Stat(path)
	if missing != nil {
		if err := d.refused(Op{Kind: Make, Path: below}); err != nil {
			return 0, err
		}
	}

	fd, err := unix.Open(path, flags|unix.O_CLOEXEC, uint32(n.args[3]))
	if err != nil {
		return 0, err
	}
	defer unix.Close(fd)

	var stat unix.Stat_t
	if err := unix.Fstat(fd, &stat); err != nil {
		return 0, err
	}

	if missing != nil {
		made := &node{mode: os.FileMode(stat.Mode & 0o777)}
		d.nodes[stat.Ino] = made
		d.ops = append(d.ops, Op{Kind: Make, Path: below, node: made, in: parent})
	} else if flags&unix.O_TRUNC != 0 && before.Size() > 0 {
		d.ops = append(d.ops, Op{Kind: Truncate, Path: below, node: d.nodes[stat.Ino]})
	}

	add := addFD{id: n.id, flags: unix.SECCOMP_ADDFD_FLAG_SEND, src: uint32(fd), fdFlags: uint32(flags & unix.O_CLOEXEC)}
	if _, _, no := unix.Syscall(unix.SYS_IOCTL, uintptr(w.listener), notifyAddFD, uintptr(unsafe.Pointer(&add))); no != 0 && no != unix.ENOENT {
		return 0, no
	}

	return 0, errSent
}

// onNames creates, links, renames and removes files and folders.
func (w *watcher) onNames(n *notification, kind Kind, at int32, name uint64, toAt int32, to uint64) (int64, error) {
	path, err := w.path(at, name)
	if err != nil {
		return 0, err
	}

	d := w.disk
	d.mu.Lock()
	defer d.mu.Unlock()

	o := Op{Kind: kind, Path: d.relativePath(path), in: d.folder(path)}
	if o.in == nil {
		return 0, errNotOurs
	}

	target := ""
	if kind == Rename || kind == Link {
		d.mu.Unlock()
		target, err = w.path(toAt, to)
		d.mu.Lock()
		if err != nil {
			return 0, err
		}
		o.To, o.into = d.relativePath(target), d.folder(target)
		if o.into == nil {
			return 0, unix.EXDEV // as between two disks
		}
	}

	info, missing := os.Lstat(path)
	if missing == nil {
		o.node = d.nodes[inode(info)]
	}
	if err := d.refused(o); err != nil {
		return 0, err
	}

	switch kind {
	case Make:
		err = unix.Mkdir(path, uint32(to))
	case Rename:
		err = unix.Rename(path, target)
	case Link:
		err = unix.Link(path, target)
	case Remove:
		switch {
		case n.nr == unix.SYS_RMDIR || n.nr == unix.SYS_UNLINKAT && n.args[2]&unix.AT_REMOVEDIR != 0:
			err = unix.Rmdir(path)
		default:
			err = unix.Unlink(path)
		}
	}

	if err != nil {
		return 0, err
	}

	if kind == Make {
		info, err := os.Lstat(path)
		if err != nil {
			return 0, err
		}
		o.node = &node{folder: true, mode: info.Mode().Perm()}
		d.nodes[inode(info)] = o.node
	}

	d.ops = append(d.ops, o)
	return 0, nil
}

// folder returns the parent folder of a path, or nil if it is not below root.
func (d *Disk) folder(path string) *node {
	parent := filepath.Dir(path)
	if parent != d.root && !strings.HasPrefix(parent, d.root+"/") {
		return nil
	}

	info, err := os.Stat(parent)
	if err != nil {
		return nil
	}

	return d.nodes[inode(info)]
}

// path reads a path from the program's memory and makes it absolute.
func (w *watcher) path(at int32, name uint64) (string, error) {
	text := make([]byte, 0, 256)
	for piece := make([]byte, 64); len(text) < unix.PathMax; {
		piece = piece[:64-(name+uint64(len(text)))%64] // never reads past a page that may be the last mapped one
		if err := w.read(name+uint64(len(text)), piece); err != nil {
			return "", err
		}

		for i, c := range piece {
			if c == 0 {
				text = append(text, piece[:i]...)
				return w.from(at, string(text))
			}
		}

		text = append(text, piece...)
	}

	return "", unix.ENAMETOOLONG
}

func (w *watcher) from(at int32, name string) (string, error) {
	if filepath.IsAbs(name) {
		return filepath.Clean(name), nil
	}

	from := fmt.Sprintf("/proc/%d/cwd", w.pid)
	if at != unix.AT_FDCWD {
		from = fmt.Sprintf("/proc/%d/fd/%d", w.pid, at)
	}

	folder, err := os.Readlink(from)
	return filepath.Join(folder, name), err
}

// read copies bytes from the program's memory.
func (w *watcher) read(from uint64, into []byte) error {
	for len(into) > 0 {
		local := []unix.Iovec{{Base: &into[0]}}
		local[0].SetLen(len(into))
		n, err := unix.ProcessVMReadv(w.pid, local, []unix.RemoteIovec{{Base: uintptr(from), Len: len(into)}}, 0)
		if err != nil {
			return err
		}
		if n == 0 {
			return unix.EFAULT
		}
		into, from = into[n:], from+uint64(n)
	}

	return nil
}
