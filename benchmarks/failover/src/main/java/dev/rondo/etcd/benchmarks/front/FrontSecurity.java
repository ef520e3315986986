package dev.rondo.etcd.benchmarks.front;

/** How clients connect. */
enum FrontSecurity {
  PLAINTEXT,
  /** With TLS, and as a user who may use all keys but is no administrator. */
  TLS_LOGIN
}
