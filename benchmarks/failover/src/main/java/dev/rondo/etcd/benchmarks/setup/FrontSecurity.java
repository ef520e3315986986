package dev.rondo.etcd.benchmarks.setup;

/** How clients connect. */
public enum FrontSecurity {
  PLAINTEXT(""),
  TLS("; TLS"),
  /** With TLS, and as a user who may use all keys but is no administrator. */
  TLS_LOGIN("; TLS, login");

  private final String suffix;

  FrontSecurity(String suffix) {
    this.suffix = suffix;
  }

  /** Returns what follows the title of a row. */
  public String suffix() {
    return suffix;
  }
}
