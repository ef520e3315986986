package dev.rondo.etcd.spring.connection;

import static java.util.stream.Collectors.joining;

import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Validates the properties. It rejects, for example, properties that contradict each other, and a
 * property that has no effect without another one.
 */
final class PropertyRules {
  private record Setting(String name, boolean isSet) {
    static Setting of(String name, @Nullable String value) {
      return of(name, value != null);
    }

    static Setting of(String name, boolean isSet) {
      return new Setting(EtcdProperties.PREFIX + "." + name, isSet);
    }

    void excludes(Setting... others) {
      for (Setting other : others) {
        if (isSet && other.isSet) {
          throw new EtcdConfigurationException(
              name + " cannot be combined with " + other.name + "; remove one of them");
        }
      }
    }

    void needsOneOf(Setting... others) {
      if (isSet && Stream.of(others).noneMatch(Setting::isSet)) {
        throw new EtcdConfigurationException(
            name + " needs " + Stream.of(others).map(Setting::name).collect(joining(" or ")));
      }
    }
  }

  private PropertyRules() {}

  static void checkEndpoints(EtcdProperties properties) {
    var discovery = properties.discovery();
    var domain = Setting.of("discovery.domain", discovery.domain());
    var recordName = Setting.of("discovery.record-name", discovery.recordName());
    var plaintext = Setting.of("discovery.plaintext", discovery.plaintext());
    var http =
        Setting.of(
            "endpoints with http://",
            properties.endpoints().stream().anyMatch(url -> url.contains("http://")));

    Setting.of("endpoints", !properties.endpoints().isEmpty()).excludes(domain, recordName);
    domain.excludes(recordName);
    Setting.of("discovery.service-name", discovery.serviceName()).needsOneOf(domain);
    plaintext.needsOneOf(domain, recordName);
    Setting.of("ssl.bundle", properties.ssl().bundle()).excludes(http, plaintext);
    Setting.of("ssl.server-name", properties.ssl().serverName()).excludes(http, plaintext);
  }

  static void checkConfig(EtcdProperties.Config config) {
    if (config.sharedFolders().stream().anyMatch(name -> !name.matches("[^/,]+(/[^/,]+)*"))) {
      throw new EtcdConfigurationException(
          "rondo.etcd.config.shared-folders must list folder names relative to the imported"
              + " prefix, such as application or teams/blue. A name must not contain a comma or"
              + " a double slash, or start or end with a slash");
    }
  }

  static void checkLogin(EtcdProperties properties) {
    var username = Setting.of("username", properties.username());
    var usernameFile = Setting.of("username-file", properties.usernameFile());
    var password = Setting.of("password", properties.password());
    var passwordFile = Setting.of("password-file", properties.passwordFile());
    var token = Setting.of("token", properties.token());
    var tokenFile = Setting.of("token-file", properties.tokenFile());

    username.excludes(usernameFile, token, tokenFile);
    usernameFile.excludes(token, tokenFile);
    password.excludes(passwordFile);
    token.excludes(tokenFile);
    username.needsOneOf(password, passwordFile);
    usernameFile.needsOneOf(passwordFile);
    password.needsOneOf(username);
    passwordFile.needsOneOf(username, usernameFile);
  }
}
