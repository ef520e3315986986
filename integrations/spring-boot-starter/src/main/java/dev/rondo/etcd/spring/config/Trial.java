package dev.rondo.etcd.spring.config;

import static java.util.stream.Collectors.joining;

import dev.rondo.etcd.spring.connection.EtcdConfigurationException;
import dev.rondo.etcd.spring.source.ParsedFolders;
import java.util.List;
import java.util.Set;
import org.springframework.core.env.ConfigurableEnvironment;

/**
 * A revision that the application does not have yet.
 *
 * @param environment a copy of the application's, as it would be with this revision
 * @param changed the names of the properties that differ from the installed revision
 */
record Trial(
    ConfigSnapshot snapshot,
    ParsedFolders folders,
    ConfigurableEnvironment environment,
    Set<String> changed) {
  /** Returns the refusal for a value that cannot be decrypted, which one of the properties has. */
  EtcdConfigurationException undecryptable(List<String> names) {
    return new EtcdConfigurationException(
        names.stream()
            .map(name -> name + folders.originOf(name).map(key -> " from " + key).orElse(""))
            .collect(
                joining(
                    " or ", "cannot decrypt ", "; check the value and the encryption settings")));
  }

  /** The components would show their values. */
  @Override
  public String toString() {
    return "Trial" + changed;
  }
}
