// Guarded functions that can report failure. Inside a run they fail as their man pages describe.
//
// Their arguments and results are integers or pointers, passed in registers or, from the seventh
// on, on the stack. None takes more than eight, so one signature forwards them all. Each wrapper
// has its own C++ name and the C library's symbol name. Symbols that this version of the library
// lacks are never looked up. `tests/engine/core/c_library.txt` says why other functions are not
// guarded.
#include <cerrno>
#include <string_view>

#include "sim/core/guard/guard_door.h"

#if defined(__GLIBC__) && !defined(SEEDBED_NO_GUARD)

namespace seedbed {

bool guard_doors_linked() { return true; }

namespace {

using Word = long;

// Maps a symbol to its name in source code. With -D_FORTIFY_SOURCE, `open` becomes `__open_2` and
// `read` becomes `__read_chk`; the C library has similar internal aliases.
constexpr std::string_view as_written(std::string_view name) {
  if (name.starts_with("__")) name.remove_prefix(2);
  for (const std::string_view end : {"_chk", "_2"}) {
    if (name.ends_with(end)) name.remove_suffix(end.size());
  }
  return name;
}

// Sanitizers call these functions inside runs, to probe memory and to identify stacks.
constexpr bool sanitizer_needs(std::string_view name) {
#ifdef SEEDBED_SANITIZED
  return name == "pipe" || name == "sigaltstack" || name == "getrlimit";
#else
  (void)name;
  return false;
#endif
}

using Door = Word(Word, Word, Word, Word, Word, Word, Word, Word);

// These three are compiled once, and not into each of several hundred functions.
[[gnu::noinline]] bool is_allowed(const char* name) {
  return sanitizer_needs(name) || !is_refused(name);
}

[[gnu::noinline]] Door* real_door(const char* name, Door*& known) { return real(name, known); }

[[gnu::noinline]] void refuse_door(const char* name, const char* instead, void* caller) {
  refuse(as_written(name), instead, caller);
  errno = EACCES;
}

}  // namespace
}  // namespace seedbed

using seedbed::Word;

#define DOOR(name, instead, answer)                                                                \
  SEEDBED_DOOR Word guarded_##name(Word, Word, Word, Word, Word, Word, Word, Word) __asm__(#name); \
  Word guarded_##name(Word a, Word b, Word c, Word d, Word e, Word f, Word g, Word h) {            \
    static constinit decltype(&guarded_##name) known = nullptr;                                    \
    if (!seedbed::in_a_run() || seedbed::is_allowed(#name)) [[likely]]                             \
      return seedbed::real_door(#name, known)(a, b, c, d, e, f, g, h);                             \
    seedbed::refuse_door(#name, seedbed::instead, __builtin_return_address(0));                    \
    return answer;                                                                                 \
  }

// EACH(row, instead, answer, names...) expands to row(name, instead, answer) for each name, by
// deferred macro recursion.
#define NOTHING_MORE ()
#define AGAIN(...) AGAIN_2(AGAIN_2(__VA_ARGS__))
#define AGAIN_2(...) AGAIN_3(AGAIN_3(__VA_ARGS__))
#define AGAIN_3(...) AGAIN_4(AGAIN_4(__VA_ARGS__))
#define AGAIN_4(...) AGAIN_5(AGAIN_5(__VA_ARGS__))
#define AGAIN_5(...) AGAIN_6(AGAIN_6(__VA_ARGS__))
#define AGAIN_6(...) AGAIN_7(AGAIN_7(__VA_ARGS__))
#define AGAIN_7(...) __VA_ARGS__
#define EACH(instead, answer, ...) AGAIN(NEXT(instead, answer, __VA_ARGS__))
#define NEXT(instead, answer, name, ...) \
  DOOR(name, instead, answer) __VA_OPT__(REST NOTHING_MORE(instead, answer, __VA_ARGS__))
#define REST() NEXT

// What a refused call returns. Codes are those of errno.
#define FAIL(instead, ...) EACH(instead, -1, __VA_ARGS__)
#define FAIL_WITH_NULL(instead, ...) EACH(instead, 0, __VA_ARGS__)
#define FAIL_WITH_CODE(instead, ...) EACH(instead, EAGAIN, __VA_ARGS__)
#define ANSWER_ONE(instead, ...) EACH(instead, 1, __VA_ARGS__)

extern "C" {

// --- Clocks and timers ---

FAIL(kClock, __adjtimex, __gettimeofday, adjtime, adjtimex, alarm, clock_adjtime, clock_settime,
     ftime, getdate, getdate_r, getitimer, ntp_adjtime, ntp_gettime, ntp_gettimex, profil,
     setitimer, settimeofday, sprofil, timer_create, timer_delete, timer_getoverrun, timer_gettime,
     timer_settime, timerfd_create, timerfd_gettime, timerfd_settime, ualarm)

// --- Sleep, and waiting for files ---

FAIL(kSleep, __nanosleep, __poll, __poll_chk, __ppoll_chk, __sched_yield, __select, epoll_pwait,
     epoll_pwait2, epoll_wait, pause, poll, ppoll, pselect, sched_yield, select, thrd_sleep,
     thrd_yield)

// --- Randomness ---

FAIL(kRandom, __res_randomid, lcong48)
FAIL_WITH_NULL(kRandom, initstate, seed48, setstate, strfry)

// --- Environment, machine and limits ---

FAIL(kOption, __sched_setscheduler, __setpgid, capget, capset, clearenv, delete_module, getcpu,
     getdtablesize, getloadavg, getpriority, getrlimit, getrlimit64, init_module, ioperm, iopl,
     klogctl, modify_ldt, nice, personality, prlimit, prlimit64, putenv, sched_getaffinity,
     sched_getattr, sched_getcpu, sched_setaffinity, sched_setattr, sched_setparam,
     sched_setscheduler, setdomainname, setegid, setenv, seteuid, setfsgid, setfsuid, setgid,
     setgroups, sethostid, sethostname, setlogin, setpgid, setpgrp, setpriority, setregid,
     setresgid, setresuid, setreuid, setrlimit, setrlimit64, setsid, setuid, sysinfo, ulimit,
     unsetenv, vhangup, vlimit, wordexp)
FAIL_WITH_NULL(kOption, dlmopen, dlopen)
FAIL_WITH_CODE(kOption, pthread_getaffinity_np, pthread_setaffinity_np)
ANSWER_ONE(kOption, get_avphys_pages, get_nprocs, get_nprocs_conf, get_phys_pages)

// --- Identity of processes, users and hosts ---

FAIL(kSelf, __getdomainname_chk, __getgroups_chk, __gethostname_chk, getdomainname, getgrouplist,
     getgroups, gethostid, gethostname, getpw, getresgid, getresuid, group_member, initgroups,
     innetgr, uname)
FAIL_WITH_NULL(kSelf, cuserid, getaliasbyname, getaliasent, getfsent, getfsfile, getfsspec,
               getgrent, getgrgid, getgrnam, getlogin, getpass, getpwent, getpwnam, getpwuid,
               getsgent, getsgnam, getspent, getspnam, getttyent, getttynam, getusershell, getutent,
               getutid, getutline, getutxent, getutxid, getutxline)
FAIL_WITH_CODE(kSelf, __getlogin_r_chk, getaliasbyname_r, getaliasent_r, getgrent_r, getgrgid_r,
               getgrnam_r, getlogin_r, getnetgrent, getnetgrent_r, getpwent_r, getpwnam_r,
               getpwuid_r, getsgent_r, getsgnam_r, getspent_r, getspnam_r, getutent_r, getutid_r,
               getutline_r)
ANSWER_ONE(kSelf, __bsd_getpgrp, __getpgid, __getpid, getegid, geteuid, getgid, getpgid, getpgrp,
           getpid, getppid, getsid, gettid, getuid, pthread_gettid_np, tcgetsid)

// --- Threads, processes and raw system calls ---

FAIL(kSpawn, _Fork, __clone, __fork, __wait, __waitpid, clone, daemon, execv, execve, execveat,
     execvp, execvpe, fexecve, fork, forkpty, pclose, pidfd_getfd, pidfd_getpid, pidfd_open,
     process_madvise, process_mrelease, process_vm_readv, process_vm_writev, ptrace, rcmd, rcmd_af,
     rexec, rexec_af, setns, syscall, system, unshare, wait, wait3, wait4, waitid, waitpid)
FAIL_WITH_NULL(kSpawn, popen)
FAIL_WITH_CODE(kSpawn, pidfd_spawn, pidfd_spawnp, posix_spawn, posix_spawnp, pthread_cancel,
               pthread_create, thrd_create)

// --- Waiting for other threads ---

FAIL_WITH_CODE(kWait, cnd_timedwait, cnd_wait, pthread_barrier_wait, pthread_clockjoin_np,
               pthread_cond_clockwait, pthread_cond_timedwait, pthread_cond_wait, pthread_join,
               pthread_timedjoin_np, pthread_tryjoin_np, thrd_join)

// --- Signals that are sent ---

FAIL(kFailStop, gsignal, kill, killpg, pidfd_send_signal, raise, reboot, sigqueue, tgkill)
FAIL_WITH_CODE(kFailStop, pthread_kill, pthread_sigqueue)

// --- Signals that are received ---

FAIL(kOperate, __sigaction, __sigpause, __sigsuspend, __sysv_signal, __xpg_sigpause, bsd_signal,
     sigaction, sigaltstack, sigblock, siggetmask, sighold, sigignore, siginterrupt, signal,
     signalfd, sigpause, sigpending, sigprocmask, sigrelse, sigset, sigsetmask, sigstack,
     sigsuspend, sigtimedwait, sigwaitinfo, ssignal, sysv_signal)
FAIL_WITH_CODE(kOperate, pthread_sigmask, sigwait)

// --- Files and directories ---

FAIL(kDisk, _IO_getc, __fxstat, __fxstat64, __fxstatat, __fxstatat64, __getdelim, __isoc23_fscanf,
     __isoc23_fwscanf, __isoc23_scanf, __isoc23_vfscanf, __isoc23_vfwscanf, __isoc23_vscanf,
     __isoc23_vwscanf, __isoc23_wscanf, __isoc99_fscanf, __isoc99_fwscanf, __isoc99_scanf,
     __isoc99_vfscanf, __isoc99_vfwscanf, __isoc99_vscanf, __isoc99_vwscanf, __isoc99_wscanf,
     __lxstat, __lxstat64, __open, __open64, __open64_2, __open_2, __openat64_2, __openat_2,
     __pread64, __pread64_chk, __pread_chk, __pwrite64, __read, __read_chk, __readlink_chk,
     __readlinkat_chk, __statfs, __vfscanf, __xmknod, __xmknodat, __xstat, __xstat64, access, acct,
     aio_cancel, aio_cancel64, aio_error, aio_error64, aio_fsync, aio_fsync64, aio_read, aio_read64,
     aio_return, aio_return64, aio_suspend, aio_suspend64, aio_write, aio_write64, catopen, chdir,
     chflags, chmod, chown, chroot, copy_file_range, creat, creat64, eaccess, euidaccess, faccessat,
     fallocate, fallocate64, fanotify_init, fanotify_mark, fchdir, fchflags, fchmod, fchmodat,
     fchown, fchownat, fdatasync, fgetc, fgetc_unlocked, fgetwc, fgetwc_unlocked, fgetxattr,
     flistxattr, flock, fpathconf, fremovexattr, fscanf, fsconfig, fsetxattr, fsmount, fsopen,
     fspick, fstat, fstat64, fstatat, fstatat64, fstatfs, fstatfs64, fstatvfs, fstatvfs64, fsync,
     ftok, ftruncate, ftruncate64, ftw, ftw64, futimens, futimes, futimesat, fwscanf, getc,
     getc_unlocked, getchar, getchar_unlocked)
FAIL(kDisk, getdelim, getdents64, getdirentries, getdirentries64, getline, getpt, getw, getwc,
     getwc_unlocked, getwchar, getwchar_unlocked, getxattr, inotify_add_watch, inotify_init,
     inotify_init1, inotify_rm_watch, lchmod, lchown, lckpwdf, lgetxattr, link, linkat, lio_listio,
     lio_listio64, listxattr, llistxattr, lockf, lockf64, login, login_tty, logout, logwtmp,
     lremovexattr, lsetxattr, lstat, lstat64, lutimes, memfd_create, mkdir, mkdirat, mkfifo,
     mkfifoat, mknod, mknodat, mkostemp, mkostemp64, mkostemps, mkostemps64, mkstemp, mkstemp64,
     mkstemps, mkstemps64, mount, mount_setattr, move_mount, name_to_handle_at, nftw, nftw64, open,
     open64, open_by_handle_at, open_tree, openat, openat2, openat64, openpty, pathconf, pivot_root,
     posix_openpt, pread, pread64, preadv, preadv2, preadv64, preadv64v2, pwrite, pwrite64, pwritev,
     pwritev2, pwritev64, pwritev64v2, quotactl, read, readahead, readlink, readlinkat, readv,
     remove, removexattr, rename, renameat, renameat2, revoke, rmdir, scandir, scandir64, scandirat,
     scandirat64, scanf, setxattr, shm_open, shm_unlink, stat, stat64, statfs, statfs64, statvfs,
     statvfs64, statx, swapoff, swapon, symlink, symlinkat, sync_file_range, syncfs, truncate,
     truncate64, ulckpwdf, umask, umount)
FAIL(kDisk, umount2, unlink, unlinkat, updwtmp, updwtmpx, utime, utimensat, utimes, vfscanf,
     vfwscanf, vscanf, vwscanf, wscanf)
FAIL_WITH_NULL(kDisk, __fgets_chk, __fgets_unlocked_chk, __fgetws_chk, __fgetws_unlocked_chk,
               __fread_chk, __fread_unlocked_chk, __getcwd_chk, __gets_chk, __getwd_chk,
               __realpath_chk, __setmntent, canonicalize_file_name, fdopendir, fgetgrent, fgetpwent,
               fgets, fgets_unlocked, fgetsgent, fgetspent, fgetws, fgetws_unlocked, fopen, fopen64,
               fread, fread_unlocked, freopen, freopen64, fts64_open, fts_open,
               get_current_dir_name, getcwd, gets, getwd, mkdtemp, mktemp, opendir, pututline,
               pututxline, readdir, readdir64, realpath, setmntent, tempnam, tmpfile, tmpfile64,
               tmpnam, tmpnam_r)
FAIL_WITH_CODE(kDisk, fgetgrent_r, fgetpwent_r, fgetsgent_r, fgetspent_r, glob, glob64,
               posix_fadvise, posix_fadvise64, posix_fallocate, posix_fallocate64, readdir64_r,
               readdir_r)

// --- Sockets, pipes, queues and names of hosts ---

FAIL(kNetwork, __connect, __mq_open_2, __pipe, __recv_chk, __recvfrom_chk, __res_init, __res_ninit,
     __send, accept, accept4, bind, bindresvport, connect, epoll_create, epoll_create1, epoll_ctl,
     eventfd, eventfd_read, eventfd_write, getipv4sourcefilter, getpeername, getsockname,
     getsockopt, getsourcefilter, iruserok, iruserok_af, listen, mq_getattr, mq_notify, mq_open,
     mq_receive, mq_send, mq_setattr, mq_timedreceive, mq_timedsend, mq_unlink, msgctl, msgget,
     msgrcv, msgsnd, pipe, pipe2, recv, recvfrom, recvmmsg, recvmsg, res_nquery, res_nquerydomain,
     res_nsearch, res_nsend, res_query, res_querydomain, res_search, res_send, rresvport,
     rresvport_af, ruserok, ruserok_af, ruserpass, semctl, semget, semop, semtimedop, send,
     sendfile, sendfile64, sendmmsg, sendmsg, sendto, setipv4sourcefilter, setsockopt,
     setsourcefilter, shmat, shmctl, shmdt, shmget, shutdown, sockatmark, socket, socketpair,
     splice, tee, vmsplice)
FAIL_WITH_NULL(kNetwork, gethostbyaddr, gethostbyname, gethostbyname2, gethostent, getnetbyaddr,
               getnetbyname, getnetent, getprotobyname, getprotobynumber, getprotoent, getrpcbyname,
               getrpcbynumber, getrpcent, getservbyname, getservbyport, getservent, if_indextoname,
               if_nameindex, if_nametoindex, sem_open)
FAIL_WITH_CODE(kNetwork, ether_hostton, ether_ntohost, gai_cancel, gai_error, gai_suspend,
               getaddrinfo, getaddrinfo_a, gethostbyaddr_r, gethostbyname2_r, gethostbyname_r,
               gethostent_r, getifaddrs, getnameinfo, getnetbyaddr_r, getnetbyname_r, getnetent_r,
               getprotobyname_r, getprotobynumber_r, getprotoent_r, getrpcbyname_r,
               getrpcbynumber_r, getrpcent_r, getservbyname_r, getservbyport_r, getservent_r)

}  // extern "C"

#else

namespace seedbed {

bool guard_doors_linked() { return false; }

}  // namespace seedbed

#endif
