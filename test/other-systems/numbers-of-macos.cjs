// Gives Node some of the numbers that signals and errors have on macOS, where they differ from those of Linux.
const { constants } = process.getBuiltinModule("node:os");

const { SIGSTKFLT: _stackFault, SIGPOLL: _poll, SIGPWR: _power, ...signals } = constants.signals;
constants.signals = { ...signals, SIGBUS: 10, SIGURG: 16, SIGSTOP: 17, SIGCONT: 19, SIGCHLD: 20, SIGUSR1: 30 };
constants.errno = { ...constants.errno, EAGAIN: 35, EINPROGRESS: 36, ECONNRESET: 54, ELOOP: 62, ENOSYS: 78 };
