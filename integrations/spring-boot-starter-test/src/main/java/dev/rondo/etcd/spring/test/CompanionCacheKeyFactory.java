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

/** Keeps tests that ask for different clusters from sharing an application context. */
final class CompanionCacheKeyFactory implements ContextCustomizerFactory {
  @Override
  public @Nullable ContextCustomizer createContextCustomizer(
      Class<?> test, List<ContextConfigurationAttributes> attributes) {
    WithEtcd wanted = TestContextAnnotationUtils.findMergedAnnotation(test, WithEtcd.class);
    return wanted == null ? null : new CacheKey(wanted.members(), CompanionStarter.keys(wanted));
  }

  /** Spring compares the customizers of two tests to decide whether they share a context. */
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
