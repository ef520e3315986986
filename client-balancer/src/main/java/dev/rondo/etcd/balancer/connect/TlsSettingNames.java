package dev.rondo.etcd.balancer.connect;

/** The names by which advice refers to the TLS settings, which depend on how users set them. */
public record TlsSettingNames(String trust, String identity, String serverName) {
  public static final TlsSettingNames OF_THE_BUILDER =
      new TlsSettingNames(
          "Tls.Builder.trust(...)", "Tls.Builder.identity(...)", "Tls.Builder.serverName(...)");

  /** Replaces the placeholders {@code {trust}}, {@code {identity}} and {@code {serverName}}. */
  String fillIn(String advice) {
    return advice
        .replace("{trust}", trust)
        .replace("{identity}", identity)
        .replace("{serverName}", serverName);
  }
}
