package dev.rondo.etcd.spring.discovery;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.naming.EtcdNaming;
import dev.rondo.etcd.spring.autoconfigure.EtcdAutoConfiguration;
import dev.rondo.etcd.spring.connection.WhenEnabled;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.boot.actuate.autoconfigure.endpoint.condition.ConditionalOnAvailableEndpoint;
import org.springframework.boot.actuate.endpoint.annotation.Endpoint;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.AutoConfigureOrder;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBooleanProperty;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnSingleCandidate;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.cloud.client.ConditionalOnReactiveDiscoveryEnabled;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.cloud.client.discovery.ReactiveDiscoveryClient;
import org.springframework.cloud.client.serviceregistry.Registration;
import org.springframework.cloud.client.serviceregistry.ServiceRegistry;
import org.springframework.cloud.client.serviceregistry.endpoint.ServiceRegistryEndpoint;
import org.springframework.cloud.loadbalancer.cache.LoadBalancerCacheManager;
import org.springframework.cloud.loadbalancer.support.LoadBalancerClientFactory;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationListener;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Condition;
import org.springframework.context.annotation.ConditionContext;
import org.springframework.context.annotation.Conditional;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Fallback;
import org.springframework.core.Ordered;
import org.springframework.core.env.Environment;
import org.springframework.core.type.AnnotatedTypeMetadata;
import org.springframework.grpc.server.lifecycle.GrpcServerStartedEvent;

/**
 * Declares the beans for service registration and service discovery in etcd, if Spring Cloud is on
 * the class path.
 */
@AutoConfiguration(
    after = EtcdAutoConfiguration.class,
    afterName = "org.springframework.cloud.client.serviceregistry.ServiceRegistryAutoConfiguration")
@AutoConfigureOrder(Ordered.LOWEST_PRECEDENCE) // last, to see other starters' registries
@ConditionalOnClass(DiscoveryClient.class)
@ConditionalOnSingleCandidate(Etcd.class)
@Conditional({WhenEnabled.class, EtcdDiscoveryAutoConfiguration.WhenRegistryIsOn.class})
@ConditionalOnBooleanProperty(name = "spring.cloud.discovery.enabled", matchIfMissing = true)
@EnableConfigurationProperties(RegistryProperties.class)
public final class EtcdDiscoveryAutoConfiguration {
  private static final String AUTO_REGISTRATION =
      "spring.cloud.service-registry.auto-registration.enabled";

  @Bean
  @ConditionalOnMissingBean
  EtcdNaming etcdNaming(Etcd etcd, RegistryProperties properties) {
    return properties.namingOn(etcd);
  }

  @Bean
  @ConditionalOnSingleCandidate(EtcdNaming.class)
  ResolverInstaller etcdGrpcResolver(EtcdNaming naming, RegistryProperties properties) {
    return new ResolverInstaller(naming, properties.grpcScheme());
  }

  @Bean
  SharedDirectory etcdServiceDirectory(Etcd etcd, RegistryProperties properties) {
    return new SharedDirectory(properties.registryOn(etcd));
  }

  @Bean
  @ConditionalOnBooleanProperty(
      name = "spring.cloud.discovery.blocking.enabled",
      matchIfMissing = true)
  DiscoveryClient etcdDiscoveryClient(SharedDirectory directory) {
    return new EtcdDiscoveryClient(directory);
  }

  @Bean
  HeartbeatPublisher etcdHeartbeatPublisher(SharedDirectory directory, ApplicationContext context) {
    return new HeartbeatPublisher(directory, context);
  }

  @Bean
  OwnAddress etcdOwnAddress(Etcd etcd, RegistryProperties properties, ApplicationContext context) {
    return new OwnAddress(properties, new MachineAddress(etcd.connection(), context), context);
  }

  @Bean
  @ConditionalOnBooleanProperty(name = AUTO_REGISTRATION, matchIfMissing = true)
  ReadyRegistration etcdRegistration(
      Etcd etcd, RegistryProperties properties, OwnAddress address, ApplicationContext context) {
    return new ReadyRegistration(properties.registryOn(etcd), properties, address, context);
  }

  static final class WhenRegistryIsOn implements Condition {
    @Override
    public boolean matches(ConditionContext context, AnnotatedTypeMetadata metadata) {
      return WhenEnabled.isOn(context.getEnvironment(), RegistryProperties.PREFIX + ".enabled");
    }
  }

  /**
   * Applies only if no other {@code ServiceRegistry} or {@code Registration} bean exists, because
   * Spring Cloud and applications expect at most one bean of each type.
   */
  @Configuration(proxyBeanMethods = false)
  @ConditionalOnMissingBean({ServiceRegistry.class, Registration.class})
  static final class WithoutAnotherRegistry {
    @Bean
    EtcdServiceRegistry etcdCloudServiceRegistry(
        Etcd etcd, RegistryProperties properties, ObjectProvider<ReadyRegistration> application) {
      return new EtcdServiceRegistry(properties.registryOn(etcd), application.getIfAvailable());
    }

    @Bean
    @Fallback // it is also a ServiceInstance, and the application may have its own such bean
    @ConditionalOnBooleanProperty(name = AUTO_REGISTRATION, matchIfMissing = true)
    OwnRegistration etcdCloudRegistration(ReadyRegistration application) {
      return application.own();
    }

    @Bean
    static HealthByProbe etcdDiscoveryHealthByProbe(Environment environment) {
      return new HealthByProbe(environment);
    }

    /**
     * Declares the {@code serviceregistry} Actuator endpoint. Spring Cloud declares that endpoint
     * only if a registry bean already exists, and this auto-configuration runs later.
     */
    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass({ConditionalOnAvailableEndpoint.class, Endpoint.class})
    static final class WithActuator {
      @Bean
      @ConditionalOnMissingBean
      @ConditionalOnAvailableEndpoint
      ServiceRegistryEndpoint etcdServiceRegistryEndpoint(
          EtcdServiceRegistry registry, ObjectProvider<OwnRegistration> registration) {
        var endpoint = new ServiceRegistryEndpoint(registry);
        registration.ifAvailable(endpoint::setRegistration);
        return endpoint;
      }
    }
  }

  @Configuration(proxyBeanMethods = false)
  @ConditionalOnReactiveDiscoveryEnabled
  static final class WithWebFlux {
    @Bean
    ReactiveDiscoveryClient etcdReactiveDiscoveryClient(SharedDirectory directory) {
      return new EtcdReactiveDiscoveryClient(directory);
    }
  }

  @Configuration(proxyBeanMethods = false)
  @ConditionalOnClass(LoadBalancerCacheManager.class)
  static final class WithLoadBalancer {
    @Bean
    static LoadBalancerCacheBypass etcdLoadBalancerCacheBypass() {
      return new LoadBalancerCacheBypass();
    }

    /**
     * Starts loading the service instances at startup, because etcd may be down when the first
     * request needs them.
     */
    @Bean
    SmartInitializingSingleton etcdDirectoryLoader(
        SharedDirectory directory, ObjectProvider<LoadBalancerClientFactory> balancers) {
      return () -> balancers.ifAvailable(unused -> directory.open());
    }
  }

  @Configuration(proxyBeanMethods = false)
  @ConditionalOnClass(GrpcServerStartedEvent.class)
  static final class WithSpringGrpc {
    @Bean
    ApplicationListener<GrpcServerStartedEvent> etcdGrpcServerListener(OwnAddress address) {
      return started -> address.grpcServerStarted(started.getServer());
    }
  }
}
