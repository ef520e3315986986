package dev.rondo.etcd.spring.discovery;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.aopalliance.intercept.MethodInterceptor;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.cache.Cache;
import org.springframework.cloud.loadbalancer.cache.LoadBalancerCacheManager;

/**
 * Keeps instances from etcd out of Spring Cloud LoadBalancer's cache, which would keep returning
 * them for up to 35 seconds after they have deregistered. Wrapping the cache manager works with any
 * chain of instance list suppliers. Instances from other sources are still cached.
 */
final class LoadBalancerCacheBypass implements BeanPostProcessor {
  @Override
  public Object postProcessAfterInitialization(Object bean, String beanName) {
    return bean instanceof LoadBalancerCacheManager manager ? new BypassedCaches(manager) : bean;
  }

  private static final class BypassedCaches implements LoadBalancerCacheManager {
    private final LoadBalancerCacheManager manager;
    private final Map<Cache, Cache> proxies = new ConcurrentHashMap<>();

    BypassedCaches(LoadBalancerCacheManager manager) {
      this.manager = manager;
    }

    @Override
    public @Nullable Cache getCache(String name) {
      Cache cache = manager.getCache(name);
      return cache == null
          ? null
          : proxies.computeIfAbsent(cache, LoadBalancerCacheBypass::bypassed);
    }

    @Override
    public Collection<String> getCacheNames() {
      return manager.getCacheNames();
    }
  }

  private static Cache bypassed(Cache cache) {
    ProxyFactory proxy = new ProxyFactory(cache);
    proxy.addAdvice(
        (MethodInterceptor)
            call ->
                call.getMethod().getName().equals("put") && isFromEtcd(call.getArguments()[1])
                    ? null
                    : call.proceed());
    return (Cache) proxy.getProxy(Cache.class.getClassLoader());
  }

  private static boolean isFromEtcd(@Nullable Object value) {
    return value instanceof List<?> instances
        && instances.stream().anyMatch(EtcdServiceInstance.class::isInstance);
  }
}
