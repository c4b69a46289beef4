#include "sim/os/supervisor/code/large_stack.h"

#include <boost/context/detail/fcontext.hpp>
#include <exception>

#include "sim/core/check.h"
#include "sim/core/host/shortage.h"
#include "sim/core/sanitizers.h"
#include "sim/core/stack_pool.h"

namespace seedbed::guest::code {
namespace {

namespace fcontext = boost::context::detail;

struct StackJob {
  const std::function<void()>& work;
  std::exception_ptr failure;
  bool is_done = false;
};

void run_stack_job(fcontext::transfer_t caller) {
  const void* caller_stack = nullptr;
  size_t caller_bytes = 0;
  sanitizers::finish_switch(nullptr, &caller_stack, &caller_bytes);
  StackJob& job = *static_cast<StackJob*>(caller.data);
  try {
    job.work();
  } catch (...) {
    job.failure = std::current_exception();
  }
  job.is_done = true;
  sanitizers::start_switch(nullptr, caller_stack, caller_bytes);
  fcontext::jump_fcontext(caller.fctx, nullptr);
}

}  // namespace

void call_on_large_stack(const std::function<void()>& work) {
  static StackPool pool({.usable_bytes = size_t{8} << 20, .limit = 1, .base = 0});
  if (!pool.prepare()) throw HostExhausted("no stack could be mapped", Shortage::kMemory);
  const StackPool::Stack stack = pool.acquire();
  StackJob job{work};
  void* fake_frames = nullptr;
  sanitizers::start_switch(&fake_frames, stack.low, stack.size());
  fcontext::jump_fcontext(fcontext::make_fcontext(stack.top, stack.size(), run_stack_job), &job);
  sanitizers::finish_switch(fake_frames, nullptr, nullptr);
  CHECK(job.is_done);  // the work must not switch to another fiber
  pool.release(stack.slot);
  if (job.failure) std::rethrow_exception(job.failure);
}

}  // namespace seedbed::guest::code
