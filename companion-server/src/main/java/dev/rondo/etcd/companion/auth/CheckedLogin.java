package dev.rondo.etcd.companion.auth;

import dev.rondo.etcd.wire.AuthenticateResponse;

/** A login whose password is right. Its token is valid once its command is applied. */
public final class CheckedLogin {
  private final UserAccount user;
  private final String secret = SimpleToken.newSecret();

  CheckedLogin(UserAccount user) {
    this.user = user;
  }

  /** Returns the command that makes the token known to all members. */
  public AuthCommand command() {
    var login =
        AcceptedLogin.newBuilder()
            .setUser(user.getName())
            .setPassword(user.getPassword())
            .setSecretHash(SimpleToken.hash(secret));
    return AuthCommand.newBuilder().setLogin(login).build();
  }

  /** Adds the secret to the command's response, which has only the rest of the token. */
  public AuthenticateResponse complete(AuthenticateResponse response) {
    return response.toBuilder().setToken(secret + response.getToken()).build();
  }
}
