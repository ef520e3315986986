package dev.rondo.etcd.spring.config;

import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationPropertiesBindHandlerAdvisor;
import org.springframework.boot.context.properties.bind.AbstractBindHandler;
import org.springframework.boot.context.properties.bind.BindContext;
import org.springframework.boot.context.properties.bind.BindHandler;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;

/**
 * Delays the installation of a new revision while Spring is binding a
 * {@code @ConfigurationProperties} bean. Lazy, prototype and refresh-scoped beans can be bound on
 * any thread, one property at a time. Without this lock, such a bean could get values from two
 * revisions.
 */
public final class BindingLock implements ConfigurationPropertiesBindHandlerAdvisor {
  private final ReadWriteLock lock = new ReentrantReadWriteLock();

  void betweenBindings(Runnable change) {
    lock.writeLock().lock();
    try {
      change.run();
    } finally {
      lock.writeLock().unlock();
    }
  }

  @Override
  public BindHandler apply(BindHandler parent) {
    return new LockingHandler(parent);
  }

  /**
   * Holds the read lock during one binding. Spring ends a binding by calling {@code onFinish},
   * {@code onFailure} or both.
   */
  private final class LockingHandler extends AbstractBindHandler {
    private boolean isLocked;

    LockingHandler(BindHandler parent) {
      super(parent);
    }

    @Override
    public <T> @Nullable Bindable<T> onStart(
        ConfigurationPropertyName name, Bindable<T> target, BindContext context) {
      if (!isLocked) {
        lock.readLock().lock();
        isLocked = true;
      }
      return super.onStart(name, target, context);
    }

    @Override
    public @Nullable Object onFailure(
        ConfigurationPropertyName name, Bindable<?> target, BindContext context, Exception error)
        throws Exception {
      unlockAtTop(context);
      return super.onFailure(name, target, context, error);
    }

    @Override
    public void onFinish(
        ConfigurationPropertyName name,
        Bindable<?> target,
        BindContext context,
        @Nullable Object result)
        throws Exception {
      unlockAtTop(context);
      super.onFinish(name, target, context, result);
    }

    private void unlockAtTop(BindContext context) {
      if (isLocked && context.getDepth() == 0) {
        isLocked = false;
        lock.readLock().unlock();
      }
    }
  }
}
