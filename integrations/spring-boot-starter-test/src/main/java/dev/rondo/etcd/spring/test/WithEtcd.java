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
 * Gives a Spring Boot test its own etcd-compatible cluster, a {@link CompanionCluster} that runs
 * inside the test's JVM.
 *
 * <pre>{@code
 * @SpringBootTest
 * @WithEtcd(members = 3, keys = "orders/17=paid")
 * class ShopTest {
 *   @Test
 *   void survivesLeaderLoss(@Autowired Etcd etcd, @Autowired CompanionCluster cluster) {
 *     cluster.awaitLeader().kill();
 *     assertTrue(etcd.kv().get("orders/17").isPresent());
 *   }
 * }
 * }</pre>
 *
 * <p>The annotation sets {@code rondo.etcd.endpoints} before {@code spring.config.import=etcd:}
 * needs them. It also enables the starter, even if you have set {@code rondo.etcd.enabled=false}
 * for your other tests. In a test slice such as {@code @WebMvcTest}, it also adds the {@code Etcd}
 * bean and support for {@code Live} records.
 *
 * <p>The cluster is a bean, so a test can inject it and cause faults. It lives as long as the
 * application context, which Spring shares between test classes with the same configuration. Keys
 * therefore remain from one test to the next. Faults do not, because the cluster is {@linkplain
 * CompanionCluster#repair repaired} after each test. A member that a test has removed from the
 * cluster stays down.
 */
@Documented
@Inherited
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.TYPE)
@ImportAutoConfiguration({EtcdAutoConfiguration.class, EtcdLiveAutoConfiguration.class})
public @interface WithEtcd {
  /** Returns the number of members in the cluster. */
  int members() default 1;

  /**
   * Returns the keys to write before the application starts. Each entry has the form {@code
   * key=value}, such as {@code config/application/shop.max-items=5}.
   */
  String[] keys() default {};
}
