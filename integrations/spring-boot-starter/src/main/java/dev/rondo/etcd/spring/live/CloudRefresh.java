package dev.rondo.etcd.spring.live;

import dev.rondo.etcd.balancer.observer.RedactedException;
import dev.rondo.etcd.spring.threads.ConfigThreads;
import dev.rondo.etcd.spring.threads.IsolatedTask;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.cloud.context.environment.EnvironmentChangeEvent;
import org.springframework.cloud.context.properties.ConfigurationPropertiesRebinder;
import org.springframework.cloud.context.refresh.ContextRefresher;
import org.springframework.cloud.context.scope.refresh.RefreshScope;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationListener;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.Ordered;

/**
 * Refreshes beans through Spring Cloud, and rebinds only the beans that a change affects.
 *
 * <p>Spring Cloud's own {@code ContextRefresher} does too much for this purpose. It reloads all
 * other imports, and rebinds all beans. That resets values that code has set in those beans, such
 * as the properties of Spring Cloud Gateway's discovery locator.
 */
final class CloudRefresh implements BeanRefresh {
  private static final Logger LOG = LoggerFactory.getLogger(CloudRefresh.class);

  private final ConfigurableApplicationContext context;
  private final ConfigThreads threads;
  private final PendingRefresh pending;
  private final RefreshLock lock;
  private final IsolatedTask task;
  private volatile @Nullable Object refresher; // null until it is first needed

  CloudRefresh(ConfigurableApplicationContext context, ConfigThreads threads) {
    this.context = context;
    this.threads = threads;
    this.pending = new PendingRefresh(context.getEnvironment());
    this.lock = new RefreshLock(this::refresher, threads);
    this.task = new IsolatedTask(threads, "rondo-config-refresh", this::refreshPending);
  }

  /** Remembers the result, because a context that is closing no longer provides beans. */
  private Object refresher() {
    Object known = refresher;
    if (known == null) {
      known =
          Objects.requireNonNullElse(
              context.getBeanProvider(ContextRefresher.class).getIfUnique(), this);
      refresher = known;
    }
    return known;
  }

  @Override
  public void add(Set<String> properties, List<String> beans) {
    pending.add(properties, beans);
  }

  @Override
  public void refresh() {
    if (pending.isEmpty()) {
      return;
    }
    if (lock.isInRefresh()) { // another thread would have to wait for this one
      refreshPending();
    } else {
      task.run(IsolatedTask.MAX_WAIT);
    }
  }

  private void refreshPending() {
    threads
        .stalls()
        .watch(
            "the refresh of Spring Cloud's beans",
            () -> lock.withMonitor(() -> pending.take().ifPresent(this::refreshFor)));
  }

  private void refreshFor(PendingRefresh.Changes changes) {
    if (threads.isStopped()) {
      return;
    }
    RefreshScope scope = context.getBeanProvider(RefreshScope.class).getIfAvailable();
    if (scope == null) {
      return; // spring.cloud.refresh.enabled=false
    }
    context
        .getBeanProvider(ConfigurationPropertiesRebinder.class)
        .ifUnique(
            rebinder -> changes.beans().forEach(bean -> runOrLog(() -> rebinder.rebind(bean))));
    // If the event's source were the context, Spring Cloud's rebinder would rebind all beans.
    runOrLog(() -> context.publishEvent(new EnvironmentChangeEvent(this, changes.properties())));
    runOrLog(scope::refreshAll);
    context
        .getBeanProvider(ScheduledRefreshBeans.class)
        .ifUnique(
            scheduled -> scheduled.names().forEach(bean -> runOrLog(() -> restartJobs(bean))));
  }

  /** Creates the bean's next instance, which makes Spring schedule the bean's jobs again. */
  private void restartJobs(String bean) {
    if (!threads.isStopped() && context.containsBeanDefinition(bean)) {
      context.getBean(bean);
    }
  }

  private static void runOrLog(Runnable step) {
    try {
      step.run();
    } catch (Throwable e) { // listeners in Kotlin may throw checked exceptions
      LOG.warn(
          "Spring Cloud could not refresh all beans: {}. Some beans may still have their old values."
              + " Use the stack trace to find the bean or listener that has failed",
          BindFailures.describe(e),
          RedactedException.forLog(e));
    }
  }

  @Override
  public void afterOtherChanges(Runnable action) {
    context.addApplicationListener(
        new OtherChanges(
            context,
            () -> {
              lock.endReload();
              action.run();
            }));
  }

  @Override
  public void beginReload() {
    lock.beginReload();
  }

  private record OtherChanges(ApplicationContext context, Runnable action)
      implements ApplicationListener<EnvironmentChangeEvent>, Ordered {
    /** Runs the action for the same events that make Spring Cloud's rebinder rebind all beans. */
    @Override
    public void onApplicationEvent(EnvironmentChangeEvent event) {
      if (context.equals(event.getSource()) || event.getKeys().equals(event.getSource())) {
        action.run();
      }
    }

    @Override
    public int getOrder() {
      return HIGHEST_PRECEDENCE;
    }
  }

  @Override
  public void exclusively(Runnable change) {
    lock.runChange(change);
  }
}
