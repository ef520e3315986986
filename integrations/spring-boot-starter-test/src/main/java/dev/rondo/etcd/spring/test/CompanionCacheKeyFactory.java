package dev.rondo.etcd.spring.test;

import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.test.context.ContextConfigurationAttributes;
import org.springframework.test.context.ContextCustomizer;
import org.springframework.test.context.ContextCustomizerFactory;
import org.springframework.test.context.MergedContextConfiguration;
import org.springframework.test.context.TestContextAnnotationUtils;

/**
 * Adds the {@link WithEtcd} settings to Spring's context cache key, so that tests with different
 * cluster settings do not share an application context.
 */
final class CompanionCacheKeyFactory implements ContextCustomizerFactory {
  @Override
  public @Nullable ContextCustomizer createContextCustomizer(
      Class<?> test, List<ContextConfigurationAttributes> attributes) {
    WithEtcd wanted = TestContextAnnotationUtils.findMergedAnnotation(test, WithEtcd.class);
    return wanted == null ? null : new CacheKey(wanted.members(), CompanionStarter.keys(wanted));
  }

  /**
   * The settings as a cache key. Spring compares the context customizers of two tests to decide
   * whether the tests can share a context.
   */
  private record CacheKey(int members, Map<String, String> keys) implements ContextCustomizer {
    @Override
    public void customizeContext(
        ConfigurableApplicationContext context, MergedContextConfiguration configuration) {
      if (!context.getEnvironment().getPropertySources().contains(CompanionStarter.SOURCE)) {
        throw new IllegalStateException(
            "@WithEtcd needs @SpringBootTest or another of Spring Boot's test annotations");
      }
    }
  }
}
