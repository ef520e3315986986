package dev.rondo.etcd.spring.shutdown;

import dev.rondo.etcd.Etcd;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import org.springframework.beans.factory.config.BeanFactoryPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.config.DestructionAwareBeanPostProcessor;
import org.springframework.beans.factory.support.AbstractBeanDefinition;
import org.springframework.beans.factory.support.DefaultSingletonBeanRegistry;
import org.springframework.beans.factory.support.MergedBeanDefinitionPostProcessor;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.context.ApplicationListener;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.event.ContextClosedEvent;

/**
 * Closes the application's {@link Etcd} beans after all other beans have been destroyed.
 *
 * <p>Spring destroys beans in the reverse order of their creation, unless one bean depends on
 * another. An executor does not depend on the client, although its tasks use the client, and an
 * executor may wait for those tasks when it is destroyed. If Spring closed the client first, a
 * task's lock would expire while the task is still running.
 *
 * <p>This class therefore takes over the call of {@code close()} from Spring, and makes that call
 * from a destruction callback that it registers before ordinary beans are created. {@link
 * DestructionOrder} handles the beans that are created even earlier, and the beans that a client
 * needs.
 */
public final class ClientCloser implements BeanFactoryPostProcessor {
  private static final String CALLBACK = "etcdClientShutdown";
  private static final String ARRANGE_CALLBACK = "etcdDestructionOrder";
  private static final String CLOSE = "close";

  private final ConfigurableApplicationContext context;
  private final Set<String> managed = ConcurrentHashMap.newKeySet(); // bean names
  private final Queue<Etcd> clients = new ConcurrentLinkedQueue<>();
  private final Queue<ClosedWithClient> parts = new ConcurrentLinkedQueue<>();
  private final AtomicBoolean isArranged = new AtomicBoolean();
  private final LastTasks lastTasks;

  public ClientCloser(ConfigurableApplicationContext context) {
    this.context = context;
    this.lastTasks = new LastTasks(context);
  }

  @Override
  public void postProcessBeanFactory(ConfigurableListableBeanFactory beans) {
    beans.addBeanPostProcessor(new TakeOver());
    ((DefaultSingletonBeanRegistry) beans).registerDisposableBean(CALLBACK, this::closeAll);
    context.addApplicationListener(new Closing());
  }

  private final class Closing implements ApplicationListener<ContextClosedEvent> {
    @Override
    public void onApplicationEvent(ContextClosedEvent event) {
      if (context.equals(event.getApplicationContext())) {
        lastTasks.begin();
        // Listeners and lifecycle beans may still create clients, so arrange the order as late as
        // possible. Spring runs this callback before it destroys any bean that exists by now.
        ((DefaultSingletonBeanRegistry) context.getBeanFactory())
            .registerDisposableBean(ARRANGE_CALLBACK, ClientCloser.this::arrangeOnce);
      }
    }
  }

  private void arrangeOnce() {
    if (isArranged.compareAndSet(false, true)) {
      new DestructionOrder(context.getBeanFactory()).arrangeAround(CALLBACK, managed);
    }
  }

  private void closeAll() {
    lastTasks.awaitWhileLocksAreHeld(List.copyOf(clients));
    try {
      parts.forEach(ClosedWithClient::close);
    } finally {
      clients.forEach(Etcd::close);
    }
  }

  /** Keeps Spring from closing a bean, and queues the bean when Spring would have closed it. */
  private final class TakeOver
      implements MergedBeanDefinitionPostProcessor, DestructionAwareBeanPostProcessor {
    @Override
    public void postProcessMergedBeanDefinition(
        RootBeanDefinition definition, Class<?> type, String name) {
      if (isClosedLast(type)
          && definition.isSingleton()
          && context.containsBeanDefinition(name)
          && hasCloseAsDestroyMethod(definition)) {
        definition.registerExternallyManagedDestroyMethod(CLOSE);
        managed.add(name);
      }
    }

    private static boolean isClosedLast(Class<?> type) {
      return type == Etcd.class || ClosedWithClient.class.isAssignableFrom(type);
    }

    /** Spring also closes an {@code AutoCloseable} whose definition names no destroy method. */
    private static boolean hasCloseAsDestroyMethod(RootBeanDefinition definition) {
      String[] methods = definition.getDestroyMethodNames();
      return methods == null
          || List.of(methods).equals(List.of(CLOSE))
          || List.of(methods).equals(List.of(AbstractBeanDefinition.INFER_METHOD));
    }

    @Override
    public boolean requiresDestruction(Object bean) {
      return isClosedLast(bean.getClass());
    }

    @Override
    public void postProcessBeforeDestruction(Object bean, String name) {
      if (!managed.contains(name)) {
        return;
      }
      if (context.isRunning()) { // the application has removed this bean, and keeps running
        close(bean);
      } else if (bean instanceof Etcd client) {
        // The order is not arranged yet if this client was created after the ContextClosedEvent,
        // or if startup has failed, which publishes no such event.
        arrangeOnce();
        clients.add(client);
      } else {
        parts.add((ClosedWithClient) bean);
      }
    }

    private static void close(Object bean) {
      if (bean instanceof Etcd client) {
        client.close();
      } else {
        ((ClosedWithClient) bean).close();
      }
    }

    @Override
    public void resetBeanDefinition(String name) {
      managed.remove(name);
    }
  }
}
