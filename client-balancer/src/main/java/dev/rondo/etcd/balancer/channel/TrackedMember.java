package dev.rondo.etcd.balancer.channel;

import dev.rondo.etcd.balancer.internal.runtime.Scheduler;

/** The state that the {@link MemberOverview} keeps for one member. */
record TrackedMember(DebouncedVerdict verdict, MemberLog log) {
  static TrackedMember of(MemberSample first, Scheduler scheduler) {
    var verdict = new DebouncedVerdict(first);
    return new TrackedMember(verdict, new MemberLog(verdict, scheduler));
  }

  MemberSample latest() {
    return verdict.latest();
  }
}
