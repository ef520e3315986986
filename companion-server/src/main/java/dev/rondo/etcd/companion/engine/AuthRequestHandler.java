package dev.rondo.etcd.companion.engine;

import com.google.protobuf.MessageLite;
import dev.rondo.etcd.companion.auth.AccessRights;
import dev.rondo.etcd.companion.auth.AuthCommand;
import dev.rondo.etcd.companion.auth.AuthState;
import dev.rondo.etcd.companion.auth.Caller;
import dev.rondo.etcd.companion.auth.CheckedLogin;
import dev.rondo.etcd.companion.auth.PasswordHash;
import dev.rondo.etcd.companion.auth.PasswordHashes;
import dev.rondo.etcd.wire.AuthenticateResponse;
import java.util.concurrent.CompletableFuture;

/**
 * Serves logins and the requests about users and roles, and says what a caller may do. Safe for use
 * by many threads.
 */
public final class AuthRequestHandler {
  private final AuthState auth;
  private final Proposals proposals;
  private final LinearizableReads reads;
  private final AppliedIndex applied;
  private final EngineExecutors executors;
  private final boolean hasNewerRules;

  AuthRequestHandler(
      AuthState auth,
      Proposals proposals,
      LinearizableReads reads,
      AppliedIndex applied,
      EngineExecutors executors,
      boolean hasNewerRules) {
    this.auth = auth;
    this.proposals = proposals;
    this.reads = reads;
    this.applied = applied;
    this.executors = executors;
    this.hasNewerRules = hasNewerRules;
  }

  /**
   * Returns whether callers are checked as in etcd 3.7. The services do that before they propose a
   * command, so a log is applied alike under all rules.
   */
  public boolean hasNewerRules() {
    return hasNewerRules;
  }

  /** Checks a password, and creates a token that all members accept. */
  public CompletableFuture<AuthenticateResponse> logIn(String user, String password) {
    return reads
        .confirm()
        .thenApplyAsync(done -> auth.checkPassword(user, password), executors.readers())
        .thenCompose(this::replicate);
  }

  private CompletableFuture<AuthenticateResponse> replicate(CheckedLogin login) {
    CompletableFuture<AuthenticateResponse> response = administer(login.command(), Caller.SERVER);
    return response.thenApply(login::complete);
  }

  /**
   * Completes when this member has applied the caller's login, which another member may have
   * served. Until then, it would take the caller's token for invalid.
   */
  public CompletableFuture<Void> awaitLogin(Caller caller) {
    return caller.loginIndex() <= applied.get()
        ? CompletableFuture.completedFuture(null)
        : reads.confirm().copy();
  }

  /**
   * Returns what a caller may do now.
   *
   * @throws dev.rondo.etcd.companion.error.EtcdErrorException INVALID_AUTH_TOKEN
   */
  public AccessRights rights(Caller caller) {
    return auth.rights(caller);
  }

  /** Hashes a password on another thread. */
  public CompletableFuture<PasswordHash> hashPassword(String password) {
    return CompletableFuture.supplyAsync(() -> PasswordHashes.hash(password), executors.readers());
  }

  /** Reads or changes users and roles. */
  public <T extends MessageLite> CompletableFuture<T> administer(
      AuthCommand command, Caller caller) {
    var change = commandOf(caller).setAuth(command);
    return caller == Caller.SERVER ? proposals.proposeOwn(change) : proposals.propose(change);
  }

  /** Forgets the tokens of all logins up to the log entry {@code index}. */
  public void forgetTokens(long index) {
    auth.forgetTokens(index);
  }

  /** Begins a command that is applied only if the caller's permissions allow it. */
  Command.Builder commandOf(Caller caller) {
    var command = Command.newBuilder();
    return caller == Caller.SERVER ? command : command.setRequester(auth.identify(caller));
  }
}
