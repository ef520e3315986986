package dev.rondo.etcd.spring.config;

import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.spring.connection.EtcdConfigurationException;
import dev.rondo.etcd.spring.live.BindFailures;
import java.time.Duration;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationListener;
import org.springframework.context.event.ApplicationContextEvent;
import org.springframework.context.event.ContextClosedEvent;
import org.springframework.context.event.ContextRefreshedEvent;

/**
 * Applies changes on a thread of its own, from the end of the start until the shutdown begins. So
 * the beans of the start all see one revision.
 */
public final class ConfigFollower
    implements ApplicationListener<ApplicationContextEvent>, AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(ConfigFollower.class);
  private static final Duration RETRY_PAUSE = Duration.ofSeconds(1);

  private final ApplicationContext context;
  private final WatchedFolders folders;
  private final EnvironmentUpdater updater;
  private final Thread thread = new Thread(this::follow, "rondo-config");
  private volatile boolean isClosed; // a listener may swallow the interrupt
  private @Nullable Code outage; // why the last read failed; confined to the thread
  private @Nullable String refusal; // why the last read was refused; likewise

  public ConfigFollower(
      ApplicationContext context, EtcdImport imported, EnvironmentUpdater updater) {
    this.context = context;
    this.folders = imported.folders();
    this.updater = updater;
    thread.setDaemon(true);
  }

  @Override
  public void onApplicationEvent(ApplicationContextEvent event) {
    if (!context.equals(event.getApplicationContext())) {
      return;
    }
    if (event instanceof ContextRefreshedEvent && thread.getState() == Thread.State.NEW) {
      thread.start();
    } else if (event instanceof ContextClosedEvent) {
      close();
    }
  }

  private void follow() {
    while (!isClosed) {
      try {
        folders.awaitChange();
        applyNewest();
      } catch (InterruptedException e) {
        LOG.debug("Interrupted while waiting for etcd", e); // by close(), or by a listener
      }
    }
  }

  private void applyNewest() throws InterruptedException {
    try {
      ConfigSnapshot snapshot = folders.read();
      if (outage != null) {
        LOG.info("The configuration in etcd can be read again");
        outage = null;
      }
      updater.apply(snapshot);
      refusal = null;
    } catch (EtcdConfigurationException e) {
      if (!Objects.equals(refusal, e.getMessage())) {
        LOG.warn("Keeping the last good configuration: {}", e.getMessage());
      }
      refusal = e.getMessage();
    } catch (EtcdException e) {
      pauseAfter(e);
    } catch (RuntimeException | Error e) { // of the application's converters or beans
      LOG.warn("Cannot apply a change of the configuration: {}", BindFailures.describe(e));
    }
  }

  private void pauseAfter(EtcdException failure) throws InterruptedException {
    if (failure.code() != outage && !isClosed) {
      LOG.warn("Keeping the configuration until etcd can be read: {}", failure.getMessage());
    }
    outage = failure.code();
    Thread.sleep(RETRY_PAUSE.toMillis());
  }

  /** Stops following, without waiting for etcd or for a listener. */
  @Override
  public void close() {
    isClosed = true;
    if (!thread.equals(Thread.currentThread())) { // a listener may close the application
      thread.interrupt();
    }
  }
}
