package dev.rondo.etcd.balancer.credentials;

import dev.rondo.etcd.api.EtcdException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Provides a fixed token that the application has supplied. The token cannot be renewed. */
record StaticTokenSource(Token current) implements TokenSource {

  @Override
  public CompletableFuture<Token> next() {
    return CompletableFuture.completedFuture(current);
  }

  @Override
  public void refused(Token refused) {}

  @Override
  public int maxRenewals() {
    return 0;
  }

  @Override
  public Optional<EtcdException> refusal() {
    return Optional.empty();
  }

  @Override
  public Optional<String> user() {
    return Optional.empty();
  }

  /** Does nothing, because a string cannot be erased. */
  @Override
  public void close() {}
}
