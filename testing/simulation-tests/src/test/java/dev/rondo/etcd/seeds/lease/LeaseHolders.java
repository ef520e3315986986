package dev.rondo.etcd.seeds.lease;

import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.lease.KeptLease;
import dev.rondo.etcd.lease.LeaseHandle;
import dev.rondo.etcd.lease.SelfHealingLease;
import dev.rondo.etcd.seeds.run.Application;
import dev.rondo.etcd.seeds.run.Ending;
import dev.rondo.etcd.seeds.run.RunContext;
import dev.rondo.etcd.seeds.run.SeededWorkload;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * Leases that are kept alive. One that is said to be alive exists, a bound key comes back, and a
 * lease that was closed or given up goes away with its key.
 */
public final class LeaseHolders implements SeededWorkload {
  private static final String KEYS = "registration/";

  /** In seconds. Sessions and slots have other times to live. */
  private static final long MIN_TTL = 4;

  private static final long MAX_TTL = 9;

  private record Registration(Application application, SelfHealingLease lease, String key) {}

  private final RunContext run;
  private final List<Registration> registrations = new ArrayList<>();
  private final List<SelfHealingLease> open = new ArrayList<>();

  public LeaseHolders(RunContext run) {
    this.run = run;
  }

  @Override
  public void start(Application application) {
    application.repeat(next -> keep(application, next));
    application.process.after(run.loop.millis(1, 2_000), () -> register(application));
  }

  private Duration drawTtl() {
    return Duration.ofSeconds(run.loop.random().nextLong(MIN_TTL, MAX_TTL + 1));
  }

  private void keep(Application application, Runnable next) {
    Duration timeout = application.drawTimeout();
    Duration ttl = drawTtl();
    application.call(
        "keep a lease",
        timeout,
        () ->
            application.etcd.leases().async().with(settings -> settings.timeout(timeout)).keep(ttl),
        ending -> {
          if (ending.isSuccess()) {
            maybeRevoke(ending.value(), 0.1);
            look(application, ending, run.loop.random().nextInt(100), next);
          } else {
            next.run();
          }
        });
  }

  private void look(Application application, Ending<KeptLease> kept, int looks, Runnable next) {
    KeptLease lease = kept.value();
    boolean isAlive = lease.isAlive();
    LeaseChecks.check(run, application, lease, kept.start());
    if (isAlive && looks > 0 && run.isWorking()) {
      application.process.after(
          run.loop.millis(10, 300), () -> look(application, kept, looks - 1, next));
    } else {
      run.reach(isAlive ? "closed lease" : "lost lease");
      application.call("close a lease", null, lease::closeAsync, ending -> next.run());
    }
  }

  private void register(Application application) {
    Duration ttl = drawTtl();
    application.call(
        "keep a self-healing lease",
        null,
        () -> application.etcd.leases().async().selfHealing(ttl),
        ending -> {
          if (ending.isSuccess()) {
            bind(new Registration(application, ending.value(), KEYS + application.process));
          }
        });
  }

  private void bind(Registration registration) {
    open.add(registration.lease());
    Bytes key = Bytes.utf8(registration.key());
    registration
        .application()
        .call(
            "bind " + registration.key(),
            null,
            () -> registration.lease().bindAsync(key, key),
            ending -> {
              if (ending.isSuccess()) {
                registrations.add(registration);
                maybeRevoke(registration.lease(), 0.2);
                registration.application().repeat(next -> bindBriefly(registration, next));
              }
            });
  }

  /** Few of the other faults end this very lease. */
  private void maybeRevoke(LeaseHandle lease, double chance) {
    if (run.loop.chance(chance)) {
      run.after(run.loop.millis(1, 3_000), () -> run.injector.revoke(lease.id().value()));
    }
  }

  private void bindBriefly(Registration registration, Runnable next) {
    Application application = registration.application();
    Bytes key = Bytes.utf8(registration.key() + "/brief");
    application.call(
        "bind " + key.utf8(),
        null,
        () -> registration.lease().bindAsync(key, key),
        bound ->
            application.call(
                "unbind",
                null,
                () -> registration.lease().unbindAsync(key),
                unbound -> next.run()));
  }

  @Override
  public List<?> outdated() {
    return registrations.stream()
        .filter(registration -> !registration.application().isClosed())
        .filter(
            registration ->
                run.history
                    .current()
                    .get(registration.key())
                    .filter(kv -> kv.lease().equals(registration.lease().id()))
                    .isEmpty())
        .map(Registration::key)
        .toList();
  }

  @Override
  public void close() {
    open.forEach(SelfHealingLease::close);
  }

  @Override
  public List<?> leftovers() {
    Stream<Duration> leases =
        run.cluster.consensus().leaseTtls().stream()
            .filter(ttl -> ttl.toSeconds() >= MIN_TTL && ttl.toSeconds() <= MAX_TTL);
    return Stream.concat(run.history.current().range(KEYS).stream(), leases).toList();
  }
}
