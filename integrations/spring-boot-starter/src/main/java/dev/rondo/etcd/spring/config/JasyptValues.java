package dev.rondo.etcd.spring.config;

import com.ulisesbocchio.jasyptspringboot.EncryptablePropertySourceConverter;
import dev.rondo.etcd.spring.source.EtcdPropertySource;
import java.util.List;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.core.env.MutablePropertySources;
import org.springframework.util.ClassUtils;

/**
 * Makes Jasypt decrypt {@code ENC(…)} values in new property sources. On its own, Jasypt only wraps
 * the sources that exist at startup.
 */
final class JasyptValues {
  private JasyptValues() {}

  static boolean isSupported(ClassLoader loader) {
    return ClassUtils.isPresent(
        "com.ulisesbocchio.jasyptspringboot.EncryptablePropertySourceConverter", loader);
  }

  /**
   * Has Jasypt wrap the property sources of {@code trial}, and throws if a changed value cannot be
   * decrypted.
   */
  static void decrypt(Trial trial, BeanFactory beans) {
    var converter =
        beans.getBeanProvider(EncryptablePropertySourceConverter.class).getIfAvailable();
    if (converter == null) {
      return;
    }
    MutablePropertySources sources = trial.environment().getPropertySources();
    converter.convertPropertySources(sources);
    for (String name : trial.changed()) {
      try {
        sources.stream()
            .filter(
                source -> EtcdPropertySource.isFromEtcd(source) && source.containsProperty(name))
            .findFirst()
            .ifPresent(source -> source.getProperty(name));
      } catch (RuntimeException e) { // omit the message, which quotes the value
        throw trial.undecryptable(List.of(name));
      }
    }
  }
}
