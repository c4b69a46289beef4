#include "protocols/timeline/checks/audit.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "protocols/timeline/words.h"
#include "sim/check/payload.h"
#include "sim/history/history.h"

namespace seedbed::timeline {

TimelineAudit::TimelineAudit(const Config& config, Duration quiet_time)
    : config_(config), quiet_time_(quiet_time), model_(config.celebrity_followers) {
  for (const NodeId server : config.servers) disks_[server];
}

EventKinds TimelineAudit::interests() const {
  return EventKinds(EventKind::kDurable, EventKind::kStart, EventKind::kProbe, EventKind::kInvoke,
                    EventKind::kReturn, EventKind::kHeal, EventKind::kOutside, EventKind::kCut,
                    EventKind::kEnd, EventKind::kSend, EventKind::kReceive);
}

bool TimelineAudit::needs(Topic topic) const {
  if (topic.kind == EventKind::kReceive) return is_about<wire::Refresh>(topic);
  return is_about<wire::Applied, wire::FannedOut, wire::Watermark, wire::Refresh,
                  wire::View::Request, wire::Write::Response>(topic);
}

void TimelineAudit::on_event(const TraceEvent& event) {
  if (event.kind == EventKind::kDurable || event.kind == EventKind::kStart) {
    on_disk(event);
  } else if (event.kind == EventKind::kInvoke) {
    Call& call = calls_[event.id];
    call = {.operation = entry_from(event).operation,
            .invoked = fact(event, ""),
            .window = {.first = model_.now()},
            .returned = {}};
    if (event.name != kLike) return;
    Tally& tally = likes_[call.operation.key];
    ++tally.invoked;
    tally.last = fact(event, "likes the post");
  } else if (event.kind == EventKind::kReturn) {
    on_return(event);
  } else if (event.kind == EventKind::kEnd) {
    on_end(event);
  } else if (event.kind == EventKind::kSend || event.kind == EventKind::kReceive) {
    on_message(event);
  } else if (event.kind != EventKind::kProbe) {
    is_healed_ = event.kind == EventKind::kHeal;
    last_progress_ = event.time;
  } else if (const auto* applied = payload_as<wire::Applied>(event)) {
    on_applied(event, *applied);
  } else if (const auto* watermark = payload_as<wire::Watermark>(event)) {
    on_watermark(event, watermark->sequence());
  } else if (const auto* done = payload_as<wire::FannedOut>(event)) {
    model_.note_fan_out(done->sequence(), fact(event, ""));
    last_fanned_out_ = std::max(last_fanned_out_, done->sequence());
    judge_refreshes(event, done->sequence());
    // Workers may have to repeat a backlog, but only once after the faults.
    if (is_healed_ && fanned_out_since_healing_.insert(done->sequence()).second) {
      last_progress_ = event.time;
    }
  }
}

void TimelineAudit::on_disk(const TraceEvent& event) {
  const auto disk = disks_.find(event.node);
  if (disk == disks_.end()) return;
  evaluated(kCheckpointOk);
  const auto follow = [&](auto& durable, std::string_view what) {
    const auto compared = [&](bool same, storage::Lsn /*lsn*/) {
      if (same) return;
      violate(
          kCheckpointOk, event.index,
          fmt::format("the checkpoint of the {} on n{} differs from the records that it replaces",
                      what, number(event.node)),
          {fact(event, "makes the checkpoint durable")},
          {.actual = durable.flaw(), .expected = "the state that those records produce"});
    };
    durable.follow(event, compared, [](const storage::RecordView&) {});
  };
  follow(disk->second.feeds, "feeds");
  follow(disk->second.likes, "likes");
}

void TimelineAudit::on_applied(const TraceEvent& event, const wire::Applied& applied) {
  if (applied.sequence() != model_.now() + 1) return;
  model_.apply(applied.action(), fact(event, ""));
  if (model_.pending().size() == 1 && model_.pending().contains(model_.now())) {
    last_progress_ = event.time;
  }
  const wire::Origin& origin = applied.action().origin();
  const uint64_t before = std::exchange(last_actions_[origin.client()], model_.now());
  if (before == 0) return;
  const wire::Origin& earlier = model_.step(before).action.origin();
  if (std::pair(earlier.incarnation(), earlier.operation()) <
      std::pair(origin.incarnation(), origin.operation()))
    return;
  violate(kAppliedOnce, event.index,
          fmt::format("the store applies operation {} of c{} after its operation {}",
                      origin.operation(), origin.client(), earlier.operation()),
          {model_.applied(before), model_.applied(model_.now())},
          {.actual = in_words(model_.now(), applied.action()),
           .expected = "each operation of a client once, and in order",
           .keys = {applied.action().key()}});
}

void TimelineAudit::on_watermark(const TraceEvent& event, uint64_t watermark) {
  watermark_ = std::max(watermark_, watermark);
  if (model_.pending().empty() || *model_.pending().begin() > watermark) return;
  const uint64_t first = *model_.pending().begin();
  const wire::Action& action = model_.step(first).action;
  violate(kComplete, event.index,
          fmt::format("the store's watermark passes {}, whose fan-out has not ended",
                      in_words(first, action)),
          {model_.applied(first),
           fact(event, fmt::format("moves its watermark to action {}", watermark))},
          {.actual = fmt::format("watermark {}", watermark),
           .expected = fmt::format("a watermark below {}", first),
           .keys = {post_name_in(action.argument())}});
}

void TimelineAudit::on_return(const TraceEvent& event) {
  auto found = calls_.extract(event.id);
  const Response response = response_from(event);
  if (found.empty() || !response.ok()) return;
  for (const std::string_view check :
       {kAppliedOnce, kComplete, kOnlyPermitted, kDeletedStaysHidden, kNoDuplicates, kReadYourPosts,
        kInOrder, kStablePages, kLikesExact, kEdgeInvalidated}) {
    evaluated(check);
  }
  Call& call = found.mapped();
  call.window.last = model_.now();
  call.returned = fact(event, response.output.value_or(""));
  const std::string& function = call.operation.function;
  if (is_action(function)) judge_action(call, static_cast<uint64_t>(response.number));
  if (function == kTimeline || function == kSearch) judge_listing(call, listing_of(response));
  if (function == kView) judge_view(call, response.output);
  if (function == kLike) ++likes_[call.operation.key].acknowledged;
  if (function == kLikes) judge_likes(call, response.number);
}

void TimelineAudit::judge_action(const Call& call, uint64_t sequence) {
  if (sequence > call.window.first && sequence <= call.window.last) {
    const wire::Action& action = model_.step(sequence).action;
    const Operation& asked = call.operation;
    if (action.origin().client() == number(call.invoked.node) &&
        action.function() == asked.function && action.key() == asked.key &&
        action.argument() == asked.argument) {
      return;
    }
  }
  blame(kAppliedOnce, call, fmt::format("was acknowledged as action {}, which it is not", sequence),
        "an action that the store applied during the operation", {});
}

void TimelineAudit::judge_likes(const Call& call, int64_t likes) {
  const Tally& tally = likes_[call.operation.key];
  const bool is_quiet = is_healed_ && call.invoked.time >= last_progress_ + quiet_time_ &&
                        call.invoked.time >= tally.last.time + quiet_time_;
  const uint64_t least = is_quiet ? tally.acknowledged : 0;
  if (std::cmp_greater_equal(likes, least) && std::cmp_less_equal(likes, tally.invoked)) return;
  blame(kLikesExact, call, fmt::format("counts {} likes", likes),
        fmt::format("{} to {} likes", least, tally.invoked), {});
}

// --- The end of the run ---

WorkLeft TimelineAudit::work_left() const {
  WorkLeft left{.unit = "pending fan-outs and missing likes"};
  if (!is_healed_) return left;
  left.amount = model_.pending().size();
  left.steps_done = fanned_out_since_healing_.size();
  for (const auto& [post, tally] : likes_) {
    uint64_t most = 0;
    for (const auto& [server, disk] : disks_) most = std::max(most, disk.likes.state().count(post));
    for (const auto& [server, disk] : disks_) left.amount += most - disk.likes.state().count(post);
  }
  return left;
}

void TimelineAudit::on_end(const TraceEvent& event) {
  const bool is_quiet = is_healed_ && event.time >= last_progress_ + quiet_time_;
  if (is_quiet) compare_likes(event);
  if (is_quiet && config_.pull_pending && model_.pending().empty() &&
      watermark_ < last_fanned_out_) {
    violate(kComplete, event.index,
            "all fan-outs have ended, but reads still pull their posts from the store",
            {model_.applied(std::min(watermark_ + 1, model_.now()))},
            {.actual = fmt::format("watermark {}", watermark_),
             .expected = fmt::format("at least {}", last_fanned_out_)})
        .status = CheckStatus::kLiveness;
  }
  if (model_.pending().empty()) return compare_feeds(event);
  if (!is_quiet) return;
  const uint64_t first = *model_.pending().begin();
  violate(kComplete, event.index,
          fmt::format("no worker has fanned out {}, and the workers make no progress",
                      in_words(first, model_.step(first).action)),
          {model_.applied(first)},
          {.actual = fmt::format("{} actions without a fan-out", model_.pending().size()),
           .expected = "every action reaches its feeds once the faults are over"})
      .status = CheckStatus::kLiveness;
}

void TimelineAudit::compare_feeds(const TraceEvent& event) {
  std::map<std::string, std::set<PostId>> due;
  for (const auto& disk : disks_) {
    for (const auto& feed : disk.second.feeds.state().all()) due[feed.first];
  }
  for (const auto& [id, post] : model_.posts()) {
    if (post.deleted) continue;
    for (const std::string& word : post.words) due[feed_of_word(word)].insert(id);
    if (!post.pushed) continue;
    for (const std::string& user : model_.followers_of(post.author)) {
      due[feed_of_user(user)].insert(id);
    }
  }
  for (auto& [name, posts] : due) compare_feed(event, name, std::move(posts));
}

void TimelineAudit::compare_feed(const TraceEvent& event, const std::string& name,
                                 std::set<PostId> due) {
  const NodeId home = config_.home_of(name);
  const Feed& feed = disks_.at(home).feeds.state().of(name);
  const auto report = [&](std::string_view check, PostId id, std::string_view flaw,
                          uint64_t cause) {
    const std::string actual = fmt::format("the feed {} {} post {}", in_quotes(name), flaw, id);
    violate(check, event.index,
            fmt::format("after all fan-outs, {} on the disk of n{}", actual, number(home)),
            {model_.applied(id <= model_.now() ? id : 0), model_.applied(cause)},
            {.actual = actual,
             .expected = "each live post of its followees, or with its word, once",
             .keys = {name}});
  };
  judge_feed_length(event, name, feed);
  PostId previous = 0;
  for (const Feed::Entry& entry : feed.entries) {
    const auto post = model_.posts().find(entry.post);
    if (std::exchange(previous, entry.post) == entry.post) {
      report(kNoDuplicates, entry.post, "repeats", 0);
    } else if (post != model_.posts().end() && post->second.deleted) {
      report(kDeletedStaysHidden, entry.post, "has the deleted", *post->second.deleted);
    } else if (due.erase(entry.post) == 0) {
      report(kOnlyPermitted, entry.post, "should not have",
             model_.follows(name.substr(1), entry.author).last_change(model_.now()));
    }
  }
  if (const auto missing = due.lower_bound(feed.floor); missing != due.end()) {
    report(kComplete, *missing, "lacks", 0);
  }
}

// Reads pull what a feed has dropped, so they do not show that it drops too much or too little.
void TimelineAudit::judge_feed_length(const TraceEvent& event, const std::string& name,
                                      const Feed& feed) {
  const bool is_bounded = name.starts_with('@');
  const auto later_posts =
      std::distance(model_.posts().lower_bound(feed.floor), model_.posts().end());
  const bool may_have_been_full =
      is_bounded && std::cmp_greater_equal(later_posts, config_.feed_length);
  if ((feed.floor == 0 || may_have_been_full) &&
      (!is_bounded || feed.entries.size() <= config_.feed_length))
    return;
  const std::string actual =
      fmt::format("{} posts, and has dropped those below {}", feed.entries.size(), feed.floor);
  violate(
      kComplete, event.index, fmt::format("the feed {} has {}", in_quotes(name), actual),
      {{event.index, event.time, config_.home_of(name), "has " + actual}},
      {.actual = actual,
       .expected = is_bounded ? fmt::format("the last {} posts", config_.feed_length) : "all posts",
       .keys = {name}});
}

void TimelineAudit::compare_likes(const TraceEvent& event) {
  for (const auto& [post, tally] : likes_) {
    if (event.time < tally.last.time + quiet_time_) continue;
    const uint64_t first = disks_.begin()->second.likes.state().count(post);
    for (const auto& [server, disk] : disks_) {
      const uint64_t likes = disk.likes.state().count(post);
      if (likes == first && likes >= tally.acknowledged && likes <= tally.invoked) continue;
      violate(
          kLikesExact, event.index,
          fmt::format("in the end n{} counts {} likes of {}; clients sent {}, and {} were "
                      "acknowledged",
                      number(server), likes, in_quotes(post), tally.invoked, tally.acknowledged),
          {tally.last},
          {.actual = fmt::format("{} likes, and {} on the first server", likes, first),
           .expected = fmt::format("the same number on all servers, from {} to {}",
                                   tally.acknowledged, tally.invoked),
           .keys = {post}});
    }
  }
}

}  // namespace seedbed::timeline
