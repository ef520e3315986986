package dev.rondo.etcd.spring.test;

import dev.rondo.etcd.companion.CompanionCluster;
import dev.rondo.etcd.spring.autoconfigure.EtcdAutoConfiguration;
import dev.rondo.etcd.spring.autoconfigure.EtcdLiveAutoConfiguration;
import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;

/**
 * Starts a {@link CompanionCluster} for a {@code @SpringBootTest}, and sets {@code
 * rondo.etcd.endpoints} before {@code spring.config.import=etcd:} reads them. It turns the starter
 * on, even if {@code rondo.etcd.enabled} is false for other tests. In a slice, such as
 * {@code @WebMvcTest}, it also adds the client and live records.
 *
 * <p>The cluster is a bean, so a test can inject it and cause faults. It lives as long as its
 * application context, which Spring shares between test classes with the same configuration. Keys
 * stay from test to test, but faults do not: after each test, the cluster is {@linkplain
 * CompanionCluster#repair repaired}. A member that a test has removed stays down.
 */
@Documented
@Inherited
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.TYPE)
@ImportAutoConfiguration({EtcdAutoConfiguration.class, EtcdLiveAutoConfiguration.class})
public @interface WithEtcd {
  /** Returns the number of members. */
  int members() default 1;

  /**
   * Returns what is put before the application starts, each as {@code key=value}, such as {@code
   * config/application/shop.max-items=5}.
   */
  String[] keys() default {};
}
