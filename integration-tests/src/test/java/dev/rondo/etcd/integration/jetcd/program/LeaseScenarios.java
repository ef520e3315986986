package dev.rondo.etcd.integration.jetcd.program;

import io.etcd.jetcd.Lease;
import io.etcd.jetcd.lease.LeaseGrantResponse;
import io.etcd.jetcd.lease.LeaseKeepAliveResponse;
import io.etcd.jetcd.lease.LeaseTimeToLiveResponse;
import io.etcd.jetcd.options.LeaseOption;
import io.etcd.jetcd.options.PutOption;
import java.util.concurrent.TimeUnit;

/** Leases. */
final class LeaseScenarios extends Scenarios {

  public void grantAndRevoke() {
    Lease leases = client.getLeaseClient();
    LeaseGrantResponse granted = await(leases.grant(60, 30, TimeUnit.SECONDS));
    long id = granted.getID();
    await(kv.put(bytes("key"), bytes(""), PutOption.builder().withLeaseId(id).build()));
    LeaseTimeToLiveResponse left =
        await(leases.timeToLive(id, LeaseOption.builder().withAttachedKeys().build()));
    note("granted", granted.getTTL(), isWhole(granted), under("key").get(0).getLease() == id);
    note("left", left.getGrantedTTL(), left.getKeys());
    note("renewed", await(leases.keepAliveOnce(id)).getTTL());
    note("revoked", isWhole(await(leases.revoke(id))), under("key"));
    note("left then", await(leases.timeToLive(id, LeaseOption.DEFAULT)).getTTL());
    note("revoked again", failure(leases.revoke(id)));
    note("renewed then", failure(leases.keepAliveOnce(id)));
    note("too short is raised", await(leases.grant(-1)).getTTL() > 0);
    note("too long", failure(leases.grant(Long.MAX_VALUE)));
  }

  public void keepAlive() {
    Lease leases = client.getLeaseClient();
    long id = grant(6);
    Recorder<LeaseKeepAliveResponse> staying = new Recorder<>();
    Recorder<LeaseKeepAliveResponse> leaving = new Recorder<>();
    leases.keepAlive(id, staying);
    leases.keepAlive(id, leaving).close();
    LeaseKeepAliveResponse first = staying.next();
    note("renewals", first.getID() == id, isWhole(first), first.getTTL(), staying.next().getTTL());
    await(leases.revoke(id));
    note("revoked", staying.end());
    note("closed observer was told", leaving.hasEnd());
    for (long missing : new long[] {MISSING, 0}) {
      leases.keepAlive(missing, leaving);
      note("lease " + missing, leaving.end());
    }
  }
}
