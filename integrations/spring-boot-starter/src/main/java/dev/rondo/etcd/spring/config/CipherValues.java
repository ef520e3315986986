package dev.rondo.etcd.spring.config;

import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.cloud.bootstrap.encrypt.DecryptEnvironmentPostProcessor;
import org.springframework.cloud.bootstrap.encrypt.EnvironmentDecryptApplicationInitializer;
import org.springframework.cloud.bootstrap.encrypt.TextEncryptorUtils;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.MutablePropertySources;
import org.springframework.core.env.PropertySource;
import org.springframework.security.crypto.encrypt.TextEncryptor;
import org.springframework.util.ClassUtils;

/**
 * Runs Spring Cloud's decryption of {@code {cipher}} values again, after the property sources from
 * etcd have been added. Spring Cloud collects the decrypted values from all sources in one
 * additional source, which overrides the encrypted values.
 */
final class CipherValues {
  static final String SOURCE = "decrypted";

  private CipherValues() {}

  static boolean isSupported(ClassLoader loader) {
    return Stream.of(
            "org.springframework.cloud.bootstrap.encrypt.DecryptEnvironmentPostProcessor",
            "org.springframework.security.crypto.encrypt.TextEncryptor")
        .allMatch(name -> ClassUtils.isPresent(name, loader));
  }

  /** Rebuilds the property source with the decrypted values in the environment of {@code trial}. */
  static void decrypt(Trial trial, BeanFactory beans) {
    ConfigurableEnvironment environment = trial.environment();
    if (environment.getPropertySources().contains(SOURCE)
        || trial.changed().stream().anyMatch(name -> isCipher(name, environment))) {
      new Decryptor(trial).replaceClearValues(beans);
    }
  }

  private static boolean isCipher(String name, ConfigurableEnvironment environment) {
    return environment.getPropertySources().stream()
        .flatMap(source -> Stream.ofNullable(source.getProperty(name)))
        .findFirst()
        .filter(value -> value.toString().startsWith("{cipher}"))
        .isPresent();
  }

  /** A separate class, so that it is loaded only if Spring Cloud is on the class path. */
  private static final class Decryptor extends DecryptEnvironmentPostProcessor {
    private final Trial trial;

    Decryptor(Trial trial) {
      this.trial = trial;
    }

    void replaceClearValues(BeanFactory beans) {
      if (TextEncryptorUtils.isLegacyBootstrap(trial.environment())) {
        // During startup, the initializer is not a bean yet. That is fine, because Spring Cloud
        // then runs the initializer itself, after the import.
        beans
            .getBeanProvider(EnvironmentDecryptApplicationInitializer.class)
            .ifAvailable(initializer -> replace(copy -> run(initializer, copy)));
      } else if (isEnabled(trial.environment())) {
        replace(copy -> postProcessEnvironment(copy, null));
      }
    }

    private void replace(Consumer<ConfigurableEnvironment> decryption) {
      ConfigurableEnvironment copy =
          EnvironmentCopy.of(trial.environment(), source -> !source.getName().equals(SOURCE));
      decryption.accept(copy);
      PropertySource<?> clear = copy.getPropertySources().get(SOURCE);
      MutablePropertySources sources = trial.environment().getPropertySources();
      if (clear == null) {
        sources.remove(SOURCE);
      } else if (sources.contains(SOURCE)) {
        sources.replace(SOURCE, clear);
      } else {
        sources.addFirst(clear);
      }
    }

    private void run(
        EnvironmentDecryptApplicationInitializer initializer, ConfigurableEnvironment environment) {
      var context = new GenericApplicationContext();
      context.setEnvironment(environment);
      try {
        initializer.initialize(context);
      } catch (IllegalStateException e) { // only the message identifies the property
        throw trial.undecryptable(
            trial.changed().stream().filter(name -> isCipher(name, environment)).toList());
      }
    }

    @Override
    protected String decrypt(TextEncryptor encryptor, String name, String cipher) {
      try {
        return super.decrypt(encryptor, name, cipher);
      } catch (IllegalStateException e) { // omit the cause, which may quote the value
        PropertySource<?> clear = trial.environment().getPropertySources().get(SOURCE);
        if (trial.changed().contains(name) || (clear != null && clear.containsProperty(name))) {
          throw trial.undecryptable(List.of(name));
        }
        return cipher; // never decrypted, because its source was added after the post-processors
      }
    }
  }
}
