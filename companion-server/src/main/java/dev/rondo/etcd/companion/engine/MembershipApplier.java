package dev.rondo.etcd.companion.engine;

import dev.rondo.etcd.companion.engine.apply.ResponseHeaders;
import dev.rondo.etcd.companion.membership.Members;
import dev.rondo.etcd.wire.AlarmMember;
import dev.rondo.etcd.wire.AlarmRequest;
import dev.rondo.etcd.wire.AlarmResponse;
import dev.rondo.etcd.wire.Member;
import dev.rondo.etcd.wire.MemberAddResponse;
import dev.rondo.etcd.wire.MemberPromoteRequest;
import dev.rondo.etcd.wire.MemberPromoteResponse;
import dev.rondo.etcd.wire.MemberRemoveRequest;
import dev.rondo.etcd.wire.MemberRemoveResponse;
import dev.rondo.etcd.wire.MemberUpdateRequest;
import dev.rondo.etcd.wire.MemberUpdateResponse;
import java.util.List;
import java.util.function.LongConsumer;

/** Applies changes to the member table and to alarms. Used only by the applying thread. */
final class MembershipApplier {
  private final Members table;
  private final ResponseHeaders responseHeaders;
  private final LongConsumer removed;

  MembershipApplier(Members table, ResponseHeaders responseHeaders, LongConsumer removed) {
    this.table = table;
    this.responseHeaders = responseHeaders;
    this.removed = removed;
  }

  MemberAddResponse add(Member member) {
    return MemberAddResponse.newBuilder()
        .addAllMembers(table.add(member))
        .setMember(member)
        .setHeader(responseHeaders.withoutRevision())
        .build();
  }

  MemberRemoveResponse remove(MemberRemoveRequest request) {
    var left = table.remove(request.getID());
    removed.accept(request.getID());
    return MemberRemoveResponse.newBuilder()
        .addAllMembers(left)
        .setHeader(responseHeaders.withoutRevision())
        .build();
  }

  MemberUpdateResponse update(MemberUpdateRequest request) {
    return MemberUpdateResponse.newBuilder()
        .addAllMembers(table.update(request.getID(), request.getPeerURLsList()))
        .setHeader(responseHeaders.withoutRevision())
        .build();
  }

  MemberPromoteResponse promote(MemberPromoteRequest request) {
    return MemberPromoteResponse.newBuilder()
        .addAllMembers(table.promote(request.getID()))
        .setHeader(responseHeaders.withoutRevision())
        .build();
  }

  Member publish(Member member) {
    table.publish(member.getID(), member.getName(), member.getClientURLsList());
    return member;
  }

  AlarmResponse alarm(AlarmRequest request) {
    var type = request.getAlarm();
    long member = request.getMemberID();
    var alarms =
        switch (request.getAction()) {
          case GET -> table.alarms(type);
          case ACTIVATE -> table.activate(member, type);
          case DEACTIVATE -> table.deactivate(member, type);
          case UNRECOGNIZED -> List.<AlarmMember>of();
        };
    return AlarmResponse.newBuilder().addAllAlarms(alarms).setHeader(responseHeaders.now()).build();
  }
}
