// Fifo: a queue in a growable ring buffer. Unlike std::deque it allocates nothing before the first
// push. It restarts at index 0 whenever it empties, so a short queue stays in one cache line.
//
//   Fifo<Ticket> in_flight;
//   in_flight.push_back(7);
//   while (!in_flight.empty() && in_flight.front() <= durable) in_flight.pop_front();
//
// Growth moves the values, so a push invalidates all references.
#pragma once

#include <cstddef>
#include <memory>
#include <utility>

namespace seedbed {

template <class T>
class Fifo {
 public:
  Fifo() = default;
  Fifo(const Fifo& other) : Fifo() {
    for (const T& value : other) push_back(value);
  }
  Fifo(Fifo&& other) noexcept { swap(other); }
  Fifo& operator=(Fifo other) noexcept {
    swap(other);
    return *this;
  }
  ~Fifo() {
    clear();
    if (ring_ != nullptr) std::allocator<T>().deallocate(ring_, capacity_);
  }

  bool empty() const { return size_ == 0; }
  size_t size() const { return size_; }
  // Index 0 is the oldest value. The accessed value must exist.
  T& operator[](size_t i) { return *place(i); }
  const T& operator[](size_t i) const { return *place(i); }
  T& front() { return ring_[first_]; }
  const T& front() const { return ring_[first_]; }
  T& back() { return *place(size_ - 1); }
  const T& back() const { return *place(size_ - 1); }

  // The arguments must not refer to a value in this queue.
  template <class... Arguments>
  T& emplace_back(Arguments&&... arguments) {
    if (size_ == capacity_) [[unlikely]]
      grow();
    T* const value = std::construct_at(place(size_), std::forward<Arguments>(arguments)...);
    ++size_;
    return *value;
  }
  void push_back(const T& value) { emplace_back(value); }
  void push_back(T&& value) { emplace_back(std::move(value)); }
  // The queue must not be empty.
  void pop_front() {
    std::destroy_at(ring_ + first_);
    first_ = --size_ == 0 ? 0 : (first_ + 1) & (capacity_ - 1);
  }
  void clear() {
    while (!empty()) pop_front();
  }

  // An iterator for range-based for loops, oldest value first.
  struct Cursor {
    const Fifo* fifo;
    size_t at;
    const T& operator*() const { return (*fifo)[at]; }
    void operator++() { ++at; }
    bool operator==(const Cursor&) const = default;
  };
  Cursor begin() const { return {this, 0}; }
  Cursor end() const { return {this, size_}; }

  bool operator==(const Fifo& other) const {
    bool same = size_ == other.size_;
    for (size_t i = 0; same && i < size_; ++i) same = (*this)[i] == other[i];
    return same;
  }

 private:
  T* place(size_t i) const { return ring_ + ((first_ + i) & (capacity_ - 1)); }

  [[gnu::noinline]] void grow() {
    Fifo larger;
    larger.capacity_ = capacity_ == 0 ? 4 : 2 * capacity_;
    larger.ring_ = std::allocator<T>().allocate(larger.capacity_);
    for (; larger.size_ < size_; ++larger.size_) {
      std::construct_at(larger.ring_ + larger.size_, std::move((*this)[larger.size_]));
    }
    swap(larger);
  }
  void swap(Fifo& other) noexcept {
    std::swap(ring_, other.ring_);
    std::swap(capacity_, other.capacity_);
    std::swap(first_, other.first_);
    std::swap(size_, other.size_);
  }

  T* ring_ = nullptr;
  size_t capacity_ = 0;  // a power of two, or 0
  size_t first_ = 0;
  size_t size_ = 0;
};

}  // namespace seedbed
