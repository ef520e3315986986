package dev.rondo.etcd.spring.config;

import static java.util.stream.Collectors.joining;

import dev.rondo.etcd.spring.connection.EtcdConfigurationException;
import dev.rondo.etcd.spring.source.ParsedFolders;
import java.util.List;
import java.util.Set;
import org.springframework.core.env.ConfigurableEnvironment;

/**
 * A revision that has been parsed for validation, but has not yet been installed in the
 * application.
 *
 * @param environment a copy of the application's environment that contains this revision
 * @param changed the names of the properties that differ from the installed revision
 */
record Trial(
    ConfigSnapshot snapshot,
    ParsedFolders folders,
    ConfigurableEnvironment environment,
    Set<String> changed) {
  /** Returns the exception to throw if the value of one of these properties cannot be decrypted. */
  EtcdConfigurationException undecryptable(List<String> names) {
    return new EtcdConfigurationException(
        names.stream()
            .map(name -> name + folders.originOf(name).map(key -> " from " + key).orElse(""))
            .collect(
                joining(
                    " or ", "cannot decrypt ", "; check the value and the encryption settings")));
  }

  /**
   * Shows only property names. The generated method would include the values, which may be secrets.
   */
  @Override
  public String toString() {
    return "Trial" + changed;
  }
}
