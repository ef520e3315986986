package dev.rondo.etcd.spring.config;

import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.Revision;
import dev.rondo.etcd.balancer.observer.RedactedException;
import dev.rondo.etcd.spring.config.ConfigStatus.State;
import dev.rondo.etcd.spring.connection.EtcdConfigurationException;
import dev.rondo.etcd.spring.live.BeanRefresh;
import dev.rondo.etcd.spring.live.BindFailures;
import dev.rondo.etcd.spring.live.LiveRecords;
import dev.rondo.etcd.spring.source.ConfigFolder;
import dev.rondo.etcd.spring.threads.ConfigThreads;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationListener;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.event.ApplicationContextEvent;
import org.springframework.context.event.ContextClosedEvent;
import org.springframework.context.event.ContextRefreshedEvent;

/**
 * Applies configuration changes from etcd to the running application, on a dedicated thread. The
 * thread starts when the context has been refreshed, so all beans that are created during startup
 * see the same revision. It stops when the context begins to close.
 */
public final class ConfigFollower implements ApplicationListener<ApplicationContextEvent> {
  private static final Logger LOG = LoggerFactory.getLogger(ConfigFollower.class);
  private static final Duration RETRY_BACKOFF = Duration.ofSeconds(1);

  private final ApplicationContext context;
  private final EtcdImport imported;
  private final WatchedFolders folders;
  private final BeanRefresh refresh;
  private final EnvironmentUpdater updater;
  private final ConfigThreads threads;
  private final AtomicBoolean isStarted = new AtomicBoolean();

  private volatile @Nullable Code outage; // why the last read failed, or null if it succeeded

  /**
   * A revision that has been applied, but is reported as current only after the listeners have been
   * called and the beans have been refreshed.
   */
  private @Nullable Revision unannounced; // guarded by this

  // These two fields are guarded by the lock of BeanRefresh.exclusively.
  private List<ConfigFolder> lastTried = List.of(); // whether applied or rejected
  private boolean hasRefreshRead; // the current Spring Cloud refresh has already read etcd

  /** Creates a follower that starts from the revision that the import has loaded. */
  public ConfigFollower(
      ConfigurableApplicationContext context,
      EtcdImport imported,
      LiveRecords records,
      BindingLock bindings) {
    imported.refuseLateSettings(context); // also needed if the application has its own Etcd bean
    this.context = context;
    this.imported = imported;
    this.folders = imported.folders();
    this.threads = records.threads();
    this.refresh = BeanRefresh.of(context, threads);
    this.updater = new EnvironmentUpdater(context, imported.sources(), records, bindings, refresh);
  }

  @Override
  public void onApplicationEvent(ApplicationContextEvent event) {
    if (!context.equals(event.getApplicationContext())) {
      return;
    }
    if (event instanceof ContextRefreshedEvent && isStarted.compareAndSet(false, true)) {
      imported.beforeCloudRefresh(this::beforeReload);
      refresh.afterOtherChanges(this::applyAgain);
      imported.reportStallsOf(threads.stalls());
      threads.start("rondo-config", this::follow);
    } else if (event instanceof ContextClosedEvent) {
      threads.stop();
    }
  }

  private void follow() {
    while (!threads.isStopped()) {
      try {
        folders.awaitChange();
        if (folders.isWatching()) {
          applyNewest();
        } else { // a Spring Cloud refresh may read at the same time, so hold the lock while reading
          refresh.exclusively(this::applyNewest);
        }
        announce();
        if (imported.lastOutcome().state() == State.UNREADABLE) {
          Thread.sleep(RETRY_BACKOFF.toMillis());
        }
      } catch (InterruptedException e) {
        LOG.debug("Interrupted while waiting for etcd", e); // normally by the shutdown
      } catch (RuntimeException | Error e) { // for example, because the context is closing
        refuse(e);
      }
    }
  }

  private void beforeReload() {
    refresh.beginReload();
    if (!folders.isWatching()) {
      readForRefresh();
    }
  }

  /**
   * Reads etcd during a Spring Cloud refresh, if watching is off. This is called only by a refresh
   * that reloads this import. Other refreshes just publish their event, and {@link #applyAgain}
   * then requests the read.
   */
  private void readForRefresh() {
    refresh.exclusively(
        () -> {
          applyNewest();
          hasRefreshRead = true;
        });
    announce();
  }

  private void applyNewest() {
    try {
      ConfigSnapshot snapshot = folders.read();
      if (outage != null) {
        LOG.info("The configuration in etcd can be read again");
        outage = null;
      }
      refresh.exclusively(() -> applyIfNew(snapshot));
    } catch (EtcdConfigurationException e) {
      refresh.exclusively(this::forgetLastTry);
      refuse(String.valueOf(e.getMessage()));
    } catch (EtcdException e) {
      refresh.exclusively(this::forgetLastTry);
      reportOutage(e);
    }
  }

  private void forgetLastTry() {
    lastTried = List.of();
  }

  private void applyIfNew(ConfigSnapshot snapshot) {
    if (!snapshot.folders().equals(lastTried)) { // one transaction can trigger several watches
      lastTried = snapshot.folders();
      if (apply(snapshot)) {
        setUnannounced(snapshot.revision());
      }
    }
  }

  private synchronized void setUnannounced(Revision applied) {
    unannounced = applied;
  }

  /** Calls the listeners and refreshes the beans, and then reports the revision as current. */
  private void announce() {
    Revision applied;
    synchronized (this) {
      applied = unannounced;
    }
    updater.announce();
    synchronized (this) {
      if (applied != null && applied.equals(unannounced)) {
        unannounced = null;
        imported.setLastOutcome(ConfigStatus.current(applied));
      }
    }
  }

  /** Reports that the latest attempt has failed, and returns the outcome of the previous one. */
  private synchronized ConfigStatus reportFailure(State state, String reason) {
    ConfigStatus before =
        unannounced == null ? imported.lastOutcome() : ConfigStatus.current(unannounced);
    unannounced = null;
    imported.setLastOutcome(before.with(state, reason));
    return before;
  }

  /**
   * Applies the installed revision again after other property sources have changed, for example in
   * a Spring Cloud refresh. There are three reasons. Live records may depend on those sources.
   * Spring Cloud may have rebuilt its decrypted values without the sources from etcd. And a
   * rejected revision may have become valid, so etcd is read again in that case.
   */
  private void applyAgain() {
    refresh.exclusively(
        () -> {
          boolean isReadDue = !folders.isWatching() && !hasRefreshRead;
          hasRefreshRead = false;
          apply(imported.sources().installedSnapshot());
          if (imported.lastOutcome().state() == State.REFUSED || isReadDue) {
            forgetLastTry();
            folders.requestRead();
          }
        });
    announce();
  }

  /** Returns true if the revision was applied, and false if it was rejected. */
  private boolean apply(ConfigSnapshot snapshot) {
    try {
      threads
          .stalls()
          .watch(
              "the validation of revision " + snapshot.revision().value(),
              () -> updater.apply(snapshot));
      return true;
    } catch (EtcdConfigurationException e) {
      refuse(String.valueOf(e.getMessage()));
    } catch (RuntimeException | Error e) { // for example, from the application's converters
      refuse(e);
    }
    return false;
  }

  private void refuse(Throwable unexpected) {
    refuse(BindFailures.describe(unexpected), unexpected);
  }

  private void refuse(String reason) {
    refuse(reason, null);
  }

  private void refuse(String reason, @Nullable Throwable thrown) {
    ConfigStatus before = reportFailure(State.REFUSED, reason);
    if (!before.reason().equals(reason) && !threads.isStopped()) {
      LOG.warn(
          "Keeping the last good configuration: "
              + reason
              + ". Correct this soon, because the same problem can make the next startup fail",
          thrown == null ? null : RedactedException.forLog(thrown));
    }
  }

  private void reportOutage(EtcdException failure) {
    reportFailure(State.UNREADABLE, String.valueOf(failure.getMessage()));
    if (failure.code() != outage && !threads.isStopped()) {
      LOG.warn(
          "Keeping the configuration until etcd can be read: "
              + failure.getMessage()
              + ". The starter keeps retrying",
          // an interceptor's exception
          failure.code() == Code.CANCELLED ? failure.getCause() : null);
    }
    outage = failure.code();
  }
}
