//go:build linux && amd64

package diskfaults

import (
	"bytes"
	"errors"
	"fmt"
	"io"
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
	// notifyRecv is the ioctl SECCOMP_IOCTL_NOTIF_RECV.
	notifyRecv = 0xc0502100
	// notifySend is the ioctl SECCOMP_IOCTL_NOTIF_SEND.
	notifySend = 0xc0182101
	// notifyAddFD is the ioctl SECCOMP_IOCTL_NOTIF_ADDFD.
	notifyAddFD = 0x40182103
	// notifyFlags is the ioctl SECCOMP_IOCTL_NOTIF_SET_FLAGS.
	notifyFlags = 0x40082104
	// listenerSocket is the descriptor of the socket through which Launch sends its seccomp listener to Run.
	listenerSocket = 3
)

// interceptedSyscall describes a system call that seccomp has intercepted. It is the kernel's struct seccomp_notif.
type interceptedSyscall struct {
	id                 uint64
	pid                uint32
	seccompFlags       uint32
	syscallNumber      int32
	arch               uint32
	instructionPointer uint64
	args               [6]uint64
}

// response is the kernel's struct seccomp_notif_resp.
type response struct {
	id    uint64
	value int64
	err   int32
	flags uint32
}

// addFD is the kernel's struct seccomp_notif_addfd.
type addFD struct {
	id                      uint64
	flags, src, fd, fdFlags uint32
}

// recordedCalls lists the system calls that change files, apart from openat.
var recordedCalls = []uint32{
	unix.SYS_WRITE, unix.SYS_PWRITE64, unix.SYS_FSYNC, unix.SYS_FDATASYNC, unix.SYS_FTRUNCATE, unix.SYS_TRUNCATE,
	unix.SYS_FALLOCATE,
	unix.SYS_RENAME, unix.SYS_RENAMEAT, unix.SYS_RENAMEAT2, unix.SYS_UNLINK, unix.SYS_UNLINKAT, unix.SYS_RMDIR,
	unix.SYS_MKDIR, unix.SYS_MKDIRAT, unix.SYS_LINK, unix.SYS_LINKAT,
}

// unsupportedCalls fail as if the kernel did not support them, so that programs fall back to recordedCalls.
var unsupportedCalls = []uint32{unix.SYS_COPY_FILE_RANGE, unix.SYS_IO_URING_SETUP, unix.SYS_OPENAT2}

// seccompFilter intercepts openat only if the flags include O_CREAT or O_TRUNC.
func seccompFilter() []unix.SockFilter {
	ret := func(action uint32) unix.SockFilter {
		return unix.SockFilter{Code: unix.BPF_RET | unix.BPF_K, K: action}
	}

	bpfLoadWordAt := func(offset uint32) unix.SockFilter {
		return unix.SockFilter{Code: unix.BPF_LD | unix.BPF_W | unix.BPF_ABS, K: offset}
	}
	skipNextUnless := func(syscallNumber uint32) unix.SockFilter {
		return unix.SockFilter{Code: unix.BPF_JMP | unix.BPF_JEQ | unix.BPF_K, K: syscallNumber, Jf: 1}
	}

	const syscallNumberOffset, openFlagsOffset = 0, 32 // in the kernel's struct seccomp_data
	program := []unix.SockFilter{bpfLoadWordAt(syscallNumberOffset)}
	for _, syscallNumber := range recordedCalls {
		program = append(program, skipNextUnless(syscallNumber), ret(unix.SECCOMP_RET_USER_NOTIF))
	}

	for _, syscallNumber := range unsupportedCalls {
		program = append(program, skipNextUnless(syscallNumber), ret(unix.SECCOMP_RET_ERRNO|uint32(unix.ENOSYS)))
	}

	return append(program,
		// Jf is the number of instructions to skip if the test fails. Both jumps lead to SECCOMP_RET_ALLOW.
		unix.SockFilter{Code: unix.BPF_JMP | unix.BPF_JEQ | unix.BPF_K, K: unix.SYS_OPENAT, Jf: 3},
		bpfLoadWordAt(openFlagsOffset),
		unix.SockFilter{Code: unix.BPF_JMP | unix.BPF_JSET | unix.BPF_K, K: unix.O_CREAT | unix.O_TRUNC, Jf: 1},
		ret(unix.SECCOMP_RET_USER_NOTIF),
		ret(unix.SECCOMP_RET_ALLOW))
}

// Launch installs the seccomp filter that lets the parent process record disk operations, and then executes the program
// args[0] in place of this process. The child process that Run starts must call Launch first. Launch returns only on
// error.
func Launch(args []string) error {
	runtime.LockOSThread()
	if err := unix.Prctl(unix.PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0); err != nil {
		return fmt.Errorf("prepare seccomp filter: forbid gaining privileges (PR_SET_NO_NEW_PRIVS): %w", err)
	}

	instructions := seccompFilter()
	filter := unix.SockFprog{Len: uint16(len(instructions)), Filter: &instructions[0]}
	listener, _, errno := unix.Syscall(unix.SYS_SECCOMP, unix.SECCOMP_SET_MODE_FILTER,
		unix.SECCOMP_FILTER_FLAG_NEW_LISTENER|unix.SECCOMP_FILTER_FLAG_WAIT_KILLABLE_RECV,
		uintptr(unsafe.Pointer(&filter)))
	if errno != 0 {
		return fmt.Errorf("faults: install seccomp filter: %w", errno)
	}
	if err := unix.Sendmsg(listenerSocket, []byte{1}, unix.UnixRights(int(listener)), nil, 0); err != nil {
		return fmt.Errorf("faults: send seccomp listener to parent process: %w", err)
	}

	unix.CloseOnExec(listenerSocket)
	return syscall.Exec(args[0], args, os.Environ())
}

// Run starts cmd and records, in the background, its disk operations below root. The child process must call this
// package's Launch, which installs the seccomp filter. If the system is unsupported, the error is ErrNowhere.
func Run(cmd *exec.Cmd, root string) (*Disk, error) {
	disk, err := newDisk(root)
	if err != nil {
		return nil, err
	}

	pair, err := unix.Socketpair(unix.AF_UNIX, unix.SOCK_SEQPACKET|unix.SOCK_CLOEXEC, 0)
	if err != nil {
		return nil, fmt.Errorf("record disk operations: create socket pair to the child process: %w", err)
	}
	parentSocket := pair[0]
	defer unix.Close(parentSocket)

	childSocket := os.NewFile(uintptr(pair[1]), "listener")
	cmd.ExtraFiles = []*os.File{childSocket}
	err = cmd.Start()
	_ = childSocket.Close()
	if err != nil {
		return nil, fmt.Errorf("record disk operations: start the program under test: %w", err)
	}

	// Receive the file descriptor (4 bytes) of the seccomp listener, which Launch sends in a control message.
	control := make([]byte, unix.CmsgSpace(4))
	_, controlBytes, _, _, err := unix.Recvmsg(parentSocket, make([]byte, 1), control, 0)
	if err != nil || controlBytes == 0 {
		return nil, errors.Join(ErrNowhere, err, cmd.Wait())
	}

	messages, err := unix.ParseSocketControlMessage(control[:controlBytes])
	if err != nil {
		return nil, fmt.Errorf("record disk operations: parse the child's socket control message: %w", err)
	}

	fds, err := unix.ParseUnixRights(&messages[0])
	if err != nil {
		return nil, fmt.Errorf("faults: parse file descriptor of seccomp listener: %w", err)
	}

	pidFD, err := unix.PidfdOpen(cmd.Process.Pid, 0)
	if err != nil {
		return nil, fmt.Errorf("record disk operations: open a pidfd for the child process: %w", err)
	}

	w := &watcher{disk: disk, listener: fds[0], pidFD: pidFD, pid: cmd.Process.Pid}
	go w.watch()
	return disk, nil
}

// watcher intercepts the file system calls of one program with seccomp, executes them on the program's behalf, and
// records them.
type watcher struct {
	disk            *Disk
	listener, pidFD int // file descriptors: the seccomp listener, and the program's pidfd
	pid             int
}

func (w *watcher) watch() {

	defer unix.Close(w.listener)
	defer unix.Close(w.pidFD)

	// For speed, ask the kernel to switch directly between the program's thread and this one.
	runtime.LockOSThread()
	_, _, _ = unix.Syscall(unix.SYS_IOCTL, uintptr(w.listener), notifyFlags, unix.SECCOMP_USER_NOTIF_FD_SYNC_WAKE_UP)
	for {
		ready := []unix.PollFd{{Fd: int32(w.listener), Events: unix.POLLIN}}
		if _, err := unix.Poll(ready, -1); err == unix.EINTR {
			continue
		} else if err != nil || ready[0].Revents&unix.POLLIN == 0 { // the program has ended
			return
		}

		var call interceptedSyscall
		if w.ioctl(notifyRecv, unsafe.Pointer(&call)) != 0 {
			continue // the caller was killed meanwhile
		}

		resp := response{id: call.id}
		value, err := w.execute(&call)
		switch {
		case err == errResponded:
			continue
		case err == errNotRecorded:
			resp.flags = unix.SECCOMP_USER_NOTIF_FLAG_CONTINUE // the kernel executes the call as usual
		case err != nil:
			errno := unix.EIO // unless err wraps an error number
			errors.As(err, &errno)
			resp.err = -int32(errno)
		default:
			resp.value = value
		}

		_ = w.ioctl(notifySend, unsafe.Pointer(&resp))
	}
}

// ioctl sends a request to the seccomp listener: the file descriptor on which this process receives and answers the
// child's intercepted system calls.
func (w *watcher) ioctl(request uintptr, arg unsafe.Pointer) syscall.Errno {
	_, _, errno := unix.Syscall(unix.SYS_IOCTL, uintptr(w.listener), request, uintptr(arg))
	return errno
}

var (
	// errNotRecorded tells the watcher to let the kernel execute the intercepted system call as usual.
	errNotRecorded = errors.New("the system call affects no file in the folder under test")

	errResponded = errors.New("the result of the intercepted system call was already sent to the child process")
)

// execute performs and records an intercepted system call, and returns its result. It returns errNotRecorded if the
// call does not concern the recorded folder.
func (w *watcher) execute(call *interceptedSyscall) (int64, error) {
	args := call.args
	cwd := int32(unix.AT_FDCWD)
	dirFD := func(i int) int32 { return int32(args[i]) }
	const unused, currentPosition = 0, -1

	switch call.syscallNumber { // args has the arguments in the order of each call's man page
	case unix.SYS_WRITE:
		return w.executeOnProgramFile(call, Op{Kind: Write, offset: currentPosition})
	case unix.SYS_TRUNCATE:
		return w.truncate(call)
	case unix.SYS_PWRITE64:
		return w.executeOnProgramFile(call, Op{Kind: Write, offset: int64(args[3])})
	case unix.SYS_FSYNC, unix.SYS_FDATASYNC:
		return w.executeOnProgramFile(call, Op{Kind: Sync})
	case unix.SYS_FTRUNCATE:
		return w.executeOnProgramFile(call, Op{Kind: Truncate, offset: int64(args[1])})
	case unix.SYS_FALLOCATE:
		return 0, unix.EOPNOTSUPP // programs then write zeros, or skip the preallocation
	case unix.SYS_OPENAT:
		return w.open(call)
	case unix.SYS_RENAME:
		return w.changeName(call, Rename, cwd, args[0], cwd, args[1])
	case unix.SYS_RENAMEAT, unix.SYS_RENAMEAT2:
		if call.syscallNumber == unix.SYS_RENAMEAT2 && args[4] != 0 {
			return 0, unix.EINVAL // flags such as RENAME_EXCHANGE are not supported
		}
		return w.changeName(call, Rename, dirFD(0), args[1], dirFD(2), args[3])
	case unix.SYS_LINK:
		return w.changeName(call, Link, cwd, args[0], cwd, args[1])
	case unix.SYS_LINKAT:
		return w.changeName(call, Link, dirFD(0), args[1], dirFD(2), args[3])
	case unix.SYS_UNLINK, unix.SYS_RMDIR:
		return w.changeName(call, Remove, cwd, args[0], unused, unused)
	case unix.SYS_UNLINKAT:
		return w.changeName(call, Remove, dirFD(0), args[1], unused, unused)
	case unix.SYS_MKDIR:
		return w.changeName(call, Make, cwd, args[0], unused, args[1])
	case unix.SYS_MKDIRAT:
		return w.changeName(call, Make, dirFD(0), args[1], unused, args[2])
	}

	return 0, errNotRecorded
}

func (w *watcher) truncate(call *interceptedSyscall) (int64, error) {
	pathPointer, length := call.args[0], int64(call.args[1])
	path, err := w.readPath(unix.AT_FDCWD, pathPointer)
	if err != nil {
		return 0, err
	}

	fd, err := unix.Open(path, unix.O_WRONLY|unix.O_CLOEXEC, 0)
	if err != nil {
		return 0, err
	}

	return w.executeOnDescriptor(call, fd, Op{Kind: Truncate, offset: length})
}

// executeOnProgramFile performs a write, truncation or sync on behalf of the child process, whose system call
// seccomp has paused. It first duplicates the child's file descriptor, the call's first argument, into this process.
func (w *watcher) executeOnProgramFile(call *interceptedSyscall, op Op) (int64, error) {
	childFD := int32(call.args[0])
	fd, err := unix.PidfdGetfd(w.pidFD, int(childFD), 0)
	if err != nil {
		return 0, errNotRecorded // let the kernel run the call, and report the bad descriptor to the child
	}
	return w.executeOnDescriptor(call, fd, op)
}

// executeOnDescriptor executes and records an intercepted write, truncation or sync on fd, and closes fd. It returns
// the number of bytes written, or errNotRecorded if the file is outside the recorded folder.
func (w *watcher) executeOnDescriptor(call *interceptedSyscall, fd int, op Op) (int64, error) {
	defer unix.Close(fd)

	var stat unix.Stat_t
	if unix.Fstat(fd, &stat) != nil {
		return 0, errNotRecorded
	}
	if fileType := stat.Mode & unix.S_IFMT; fileType != unix.S_IFREG && fileType != unix.S_IFDIR {
		return 0, errNotRecorded
	}

	d := w.disk
	d.mu.Lock()
	defer d.mu.Unlock()

	if op.node = d.nodesByInode[stat.Ino]; op.node == nil {
		return 0, errNotRecorded
	}

	name, _ := os.Readlink(fmt.Sprintf("/proc/self/fd/%d", fd))
	op.Path = strings.TrimSuffix(d.relativePath(name), " (deleted)")
	flags, _ := unix.FcntlInt(uintptr(fd), unix.F_GETFL, 0)
	if op.Kind == Write {
		dataAddress, dataSize := call.args[1], call.args[2]
		op.data = make([]byte, dataSize)
		if err := w.readMemory(dataAddress, op.data); err != nil {
			return 0, err
		}
		if op.offset < 0 { // write(2) has no offset argument
			op.offset, _ = unix.Seek(fd, 0, io.SeekCurrent)
			if flags&unix.O_APPEND != 0 {
				op.offset = stat.Size
			}
		}
	}

	if op.Kind == Sync {
		return 0, d.recordSync(op)
	}
	if err := d.injectedError(op); err != nil {
		return 0, err
	}

	var written int
	var err error
	switch {
	case op.Kind == Truncate:
		err = unix.Ftruncate(fd, op.offset)
	case call.syscallNumber == unix.SYS_WRITE:
		written, err = unix.Write(fd, op.data)
	case call.syscallNumber == unix.SYS_PWRITE64:
		written, err = unix.Pwrite(fd, op.data, op.offset)
	}
	if err != nil {
		return 0, err
	}

	op.data = op.data[:written]
	d.ops = append(d.ops, op)
	if op.Kind == Write && flags&(unix.O_SYNC|unix.O_DSYNC) != 0 {
		if err := d.recordSync(Op{Kind: Sync, Path: op.Path, node: op.node}); err != nil {
			return 0, err
		}
	}

	return int64(written), nil
}

// recordSync records a Sync operation even if it fails, and returns the injected error, if any. The caller must hold
// d.mu.
func (d *Disk) recordSync(op Op) error {
	err := d.injectedError(op)
	op.failed = err != nil
	d.ops = append(d.ops, op)
	return err
}

// injectedError returns the error that a test has injected for op, if any. The caller must hold d.mu.
func (d *Disk) injectedError(op Op) error {
	if d.injectError != nil {
		if errno := d.injectError(op); errno != 0 {
			return errno
		}
	}
	return nil
}

// open executes and records an intercepted openat with O_CREAT or O_TRUNC, and passes the new descriptor to the
// program. On success it returns errResponded, because passing the descriptor also answers the call.
func (w *watcher) open(call *interceptedSyscall) (int64, error) {
	dirFD, pathAddress, flags, mode := int32(call.args[0]), call.args[1], int(call.args[2]), uint32(call.args[3])
	path, err := w.readPath(dirFD, pathAddress)
	if err != nil {
		return 0, err
	}

	d := w.disk
	d.mu.Lock()
	defer d.mu.Unlock()

	parent := d.parentNode(path)
	if parent == nil {
		return 0, errNotRecorded
	}

	relative := d.relativePath(path)
	infoBefore, statErr := os.Stat(path)
	isNewFile := statErr != nil
	if isNewFile {
		if err := d.injectedError(Op{Kind: Make, Path: relative}); err != nil {
			return 0, err
		}
	}

	fd, err := unix.Open(path, flags|unix.O_CLOEXEC, mode)
	if err != nil {
		return 0, err
	}
	defer unix.Close(fd)

	var stat unix.Stat_t
	if err := unix.Fstat(fd, &stat); err != nil {
		return 0, err
	}

	if isNewFile {
		created := &node{mode: os.FileMode(stat.Mode & 0o777)}
		d.nodesByInode[stat.Ino] = created
		d.ops = append(d.ops, Op{Kind: Make, Path: relative, node: created, parent: parent})
	} else if flags&unix.O_TRUNC != 0 && infoBefore.Size() > 0 {
		d.ops = append(d.ops, Op{Kind: Truncate, Path: relative, node: d.nodesByInode[stat.Ino]})
	}

	request := addFD{id: call.id, flags: unix.SECCOMP_ADDFD_FLAG_SEND, src: uint32(fd)}
	request.fdFlags = uint32(flags & unix.O_CLOEXEC)
	if errno := w.ioctl(notifyAddFD, unsafe.Pointer(&request)); errno != 0 && errno != unix.ENOENT {
		return 0, errno
	}

	return 0, errResponded
}

// changeName performs and records an intercepted mkdir, link, rename, unlink or rmdir. pathAddress points into the
// program's memory. targetOrMode is the address of the new path for link and rename, and the permission bits for mkdir.
func (w *watcher) changeName(
	call *interceptedSyscall, kind Kind, sourceDirFD int32, pathAddress uint64, targetDirFD int32, targetOrMode uint64,
) (int64, error) {
	path, err := w.readPath(sourceDirFD, pathAddress)
	if err != nil {
		return 0, err
	}

	d := w.disk
	d.mu.Lock()
	defer d.mu.Unlock()

	op := Op{Kind: kind, Path: d.relativePath(path), parent: d.parentNode(path)}
	if op.parent == nil {
		return 0, errNotRecorded
	}

	target := ""
	if kind == Rename || kind == Link {
		d.mu.Unlock() // reading the program's memory needs no lock
		target, err = w.readPath(targetDirFD, targetOrMode)
		d.mu.Lock()
		if err != nil {
			return 0, err
		}
		op.To, op.targetParent = d.relativePath(target), d.parentNode(target)
		if op.targetParent == nil {
			return 0, unix.EXDEV // the target is outside the recorded folder; fail as if it were on another disk
		}
	}

	info, statErr := os.Lstat(path)
	if statErr == nil {
		op.node = d.nodesByInode[inode(info)]
	}
	if err := d.injectedError(op); err != nil {
		return 0, err
	}

	switch kind {
	case Make:
		err = unix.Mkdir(path, uint32(targetOrMode))
	case Rename:
		err = unix.Rename(path, target)
	case Link:
		err = unix.Link(path, target)
	case Remove:
		hasRemoveDirFlag := call.syscallNumber == unix.SYS_UNLINKAT && call.args[2]&unix.AT_REMOVEDIR != 0
		if call.syscallNumber == unix.SYS_RMDIR || hasRemoveDirFlag {
			err = unix.Rmdir(path)
		} else {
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
		op.node = &node{isFolder: true, mode: info.Mode().Perm()}
		d.nodesByInode[inode(info)] = op.node
	}

	d.ops = append(d.ops, op)
	return 0, nil
}

func (d *Disk) parentNode(path string) *node {
	parent := filepath.Dir(path)
	if parent != d.root && !strings.HasPrefix(parent, d.root+"/") {
		return nil
	}

	info, err := os.Stat(parent)
	if err != nil {
		return nil
	}

	return d.nodesByInode[inode(info)]
}

func (w *watcher) readPath(dirFD int32, address uint64) (string, error) {
	text := make([]byte, 0, 256)
	const alignment = 64 // a chunk ends at a multiple of this, so that it never reaches past the last mapped page
	chunk := make([]byte, alignment)
	for len(text) < unix.PathMax {
		nextReadAddress := address + uint64(len(text))
		bytesToBoundary := alignment - nextReadAddress%alignment
		chunk = chunk[:bytesToBoundary]
		if err := w.readMemory(nextReadAddress, chunk); err != nil {
			return "", err
		}

		if end := bytes.IndexByte(chunk, 0); end >= 0 {
			return w.absolutePath(dirFD, string(text)+string(chunk[:end]))
		}
		text = append(text, chunk...)
	}

	return "", unix.ENAMETOOLONG
}

func (w *watcher) absolutePath(dirFD int32, name string) (string, error) {
	if filepath.IsAbs(name) {
		return filepath.Clean(name), nil
	}

	link := fmt.Sprintf("/proc/%d/cwd", w.pid)
	if dirFD != unix.AT_FDCWD {
		link = fmt.Sprintf("/proc/%d/fd/%d", w.pid, dirFD)
	}

	folder, err := os.Readlink(link)
	return filepath.Join(folder, name), err
}

func (w *watcher) readMemory(address uint64, buf []byte) error {
	for len(buf) > 0 {
		local := []unix.Iovec{{Base: &buf[0]}}
		local[0].SetLen(len(buf))
		n, err := unix.ProcessVMReadv(w.pid, local, []unix.RemoteIovec{{Base: uintptr(address), Len: len(buf)}}, 0)
		if err != nil {
			return err
		}
		if n == 0 {
			return unix.EFAULT
		}
		buf, address = buf[n:], address+uint64(n)
	}

	return nil
}
