package dev.rondo.etcd.companion.program;

import static java.util.stream.Collectors.joining;

import java.math.BigDecimal;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** Turns etcd's YAML file into arguments. Messages quote no value, which might be secret. */
final class ConfigFile {
  private static final String CLIENT_TLS = "client-transport-security";
  private static final String PEER_TLS = "peer-transport-security";

  /** The flags whose keys are below {@link #CLIENT_TLS}. */
  private static final Set<String> TLS_KEYS =
      Set.of(
          "cert-file",
          "key-file",
          "trusted-ca-file",
          "client-cert-auth",
          "client-cert-file",
          "client-key-file",
          "auto-tls");

  private static final Set<String> NO_KEYS = Set.of("config-file", "help", "version");

  private final CommandSpec command;
  private final Findings findings;
  private final List<String> arguments = new ArrayList<>();

  private ConfigFile(CommandSpec command, Findings findings) {
    this.command = command;
    this.findings = findings;
  }

  /** Returns an argument for each key that is a flag of {@code command} and has a value. */
  static List<String> arguments(String file, CommandSpec command, Findings findings) {
    var config = new ConfigFile(command, findings);
    findings.check(() -> YamlFile.load(file).forEach(config::addKey));
    return config.arguments;
  }

  private void addKey(@Nullable Object name, @Nullable Object value) {
    var key = lowerCase(name);
    if (value == null) {
      return;
    }
    if (key.equals(CLIENT_TLS) || key.equals(PEER_TLS)) {
      addSection(key, value);
    } else if (TLS_KEYS.contains(key)) {
      ignore(key, "it must be nested under " + CLIENT_TLS);
    } else {
      add(key, NO_KEYS.contains(key) ? null : flag(key), value);
    }
  }

  private void addSection(String section, Object keys) {
    if (!(keys instanceof Map<?, ?> values)) {
      findings.refuse(section + " in the config file must contain nested keys");
      return;
    }
    var prefix = section.equals(PEER_TLS) ? "peer-" : "";
    values.forEach(
        (name, value) -> {
          var key = lowerCase(name);
          if (value != null) {
            add(section + "." + key, TLS_KEYS.contains(key) ? flag(prefix + key) : null, value);
          }
        });
  }

  private @Nullable OptionSpec flag(String name) {
    return command.optionsMap().get("--" + name);
  }

  private void add(String key, @Nullable OptionSpec flag, Object value) {
    if (flag == null) {
      ignore(key, "there is no such key");
    } else if (isNested(value)) {
      findings.refuse(key + " in the config file must be a single value");
    } else if (!flag.hidden()
        && flag.type() == String.class
        && !(value instanceof String || value instanceof List)) {
      // YAML has already read 010 as 8, and no as false. etcd refuses these too.
      findings.refuse(key + " in the config file must be in quotes");
    } else {
      var text = text(value, flag);
      if (!text.isEmpty()) {
        arguments.add(flag.longestName() + "=" + text);
      }
    }
  }

  private static boolean isNested(Object value) {
    return value instanceof Map
        || (value instanceof Collection<?> items
            && items.stream().anyMatch(item -> item instanceof Collection || item instanceof Map));
  }

  private static String text(Object value, OptionSpec flag) {
    if (value instanceof List<?> list) {
      return list.stream().map(String::valueOf).collect(joining(","));
    }
    if (value instanceof Number number && Double.isFinite(number.doubleValue())) {
      var digits = new BigDecimal(number.toString()).stripTrailingZeros().toPlainString();
      return flag.type() == Duration.class ? digits + "ns" : digits;
    }
    return value.toString();
  }

  private void ignore(String key, String reason) {
    findings.warn(key + " in the config file is ignored: " + reason);
  }

  private static String lowerCase(@Nullable Object key) {
    return String.valueOf(key).toLowerCase(Locale.ROOT);
  }
}
