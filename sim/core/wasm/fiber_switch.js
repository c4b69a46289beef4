// The imports of fiber_switch.cc, as a library of Emscripten.
//
// The module is linked with STACK_OVERFLOW_CHECK=2, which compares each new stack pointer with the
// limits that are set here. An overflow therefore aborts before anything is written.
/* global addToLibrary, Module, abort, fibers, stackSave, stackRestore, ___set_stack_limits */
/* global _emscripten_stack_get_base, _emscripten_stack_get_end, _seedbed_run_fiber */
addToLibrary({
  $fibers__deps: [
    "$stackSave",
    "$stackRestore",
    "emscripten_stack_get_base",
    "emscripten_stack_get_end",
  ],
  $fibers: {
    /** For each suspended context, the function that lets it continue. */
    suspended: {},
    /** The base and the end of the stack in use; null before the first switch. */
    limits: null,

    useStack(limits, pointer) {
      fibers.limits = limits;
      ___set_stack_limits(...limits);
      stackRestore(pointer);
    },

    suspend: async (context) => {
      const limits = fibers.limits ?? [_emscripten_stack_get_base(), _emscripten_stack_get_end()];
      const pointer = stackSave();
      await new Promise((resolve) => (fibers.suspended[context] = resolve));
      // A fiber that has ended has used its own stack until now.
      fibers.useStack(limits, pointer);
    },

    wake(context) {
      fibers.suspended[context]();
      fibers.suspended[context] = null;
    },
  },

  // Emscripten's own message would name the limits of the main stack.
  __handle_stack_overflow: () => abort("a stack has overflowed"),

  seedbed_begin_fiber__deps: ["$fibers"],
  seedbed_begin_fiber__async: true,
  seedbed_begin_fiber: (from, to, stackEnd) => {
    const resumed = fibers.suspend(from);
    fibers.useStack([to, stackEnd], to);
    // Nobody else waits for this promise. It fails on a trap, or if the call stack overflows.
    _seedbed_run_fiber(to).catch((error) => Module["onAbort"](error.message));
    return resumed;
  },

  seedbed_switch_fiber__deps: ["$fibers"],
  seedbed_switch_fiber__async: true,
  seedbed_switch_fiber: (from, to) => {
    const resumed = fibers.suspend(from);
    fibers.wake(to);
    return resumed;
  },

  seedbed_leave_fiber__deps: ["$fibers"],
  seedbed_leave_fiber: (to) => fibers.wake(to),
});
