package dev.rondo.etcd.balancer.overview;

import dev.rondo.etcd.balancer.internal.time.Scheduler;

/** What the overview remembers of one member. */
record TrackedMember(LastingVerdict verdict, MemberLog log) {
  static TrackedMember of(MemberSample first, Scheduler scheduler) {
    var verdict = new LastingVerdict(first);
    return new TrackedMember(verdict, new MemberLog(verdict, scheduler));
  }

  MemberSample latest() {
    return verdict.latest();
  }
}
