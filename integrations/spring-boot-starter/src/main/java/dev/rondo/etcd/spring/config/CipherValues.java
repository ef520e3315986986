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
 * Lets Spring Cloud decrypt {@code {cipher}} values once more, now that etcd is among the sources.
 * It puts the clear values of all sources into one more, which overrides them.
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

  /** Replaces the source of clear values in the environment of {@code trial}. */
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

  /** A class of its own, which is loaded only if the application has Spring Cloud. */
  private static final class Decryptor extends DecryptEnvironmentPostProcessor {
    private final Trial trial;

    Decryptor(Trial trial) {
      this.trial = trial;
    }

    void replaceClearValues(BeanFactory beans) {
      if (TextEncryptorUtils.isLegacyBootstrap(trial.environment())) {
        // At the start there is no such bean yet, and Spring Cloud runs it after the import.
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
      } catch (IllegalStateException e) { // only its message says which one it is
        throw trial.undecryptable(
            trial.changed().stream().filter(name -> isCipher(name, environment)).toList());
      }
    }

    @Override
    protected String decrypt(TextEncryptor encryptor, String name, String cipher) {
      try {
        return super.decrypt(encryptor, name, cipher);
      } catch (IllegalStateException e) { // its cause may quote the value
        PropertySource<?> clear = trial.environment().getPropertySources().get(SOURCE);
        if (trial.changed().contains(name) || (clear != null && clear.containsProperty(name))) {
          throw trial.undecryptable(List.of(name));
        }
        return cipher; // of a source that came after the post-processors, and was never decrypted
      }
    }
  }
}
