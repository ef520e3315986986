package dev.rondo.etcd.companion.service;

import com.google.protobuf.MessageLite;
import dev.rondo.etcd.companion.auth.AuthCommand;
import dev.rondo.etcd.companion.auth.Caller;
import dev.rondo.etcd.companion.auth.PasswordHash;
import dev.rondo.etcd.companion.auth.UserAccount;
import dev.rondo.etcd.companion.engine.Engine;
import dev.rondo.etcd.wire.AuthDisableRequest;
import dev.rondo.etcd.wire.AuthDisableResponse;
import dev.rondo.etcd.wire.AuthEnableRequest;
import dev.rondo.etcd.wire.AuthEnableResponse;
import dev.rondo.etcd.wire.AuthGrpc;
import dev.rondo.etcd.wire.AuthRoleAddRequest;
import dev.rondo.etcd.wire.AuthRoleAddResponse;
import dev.rondo.etcd.wire.AuthRoleDeleteRequest;
import dev.rondo.etcd.wire.AuthRoleDeleteResponse;
import dev.rondo.etcd.wire.AuthRoleGetRequest;
import dev.rondo.etcd.wire.AuthRoleGetResponse;
import dev.rondo.etcd.wire.AuthRoleGrantPermissionRequest;
import dev.rondo.etcd.wire.AuthRoleGrantPermissionResponse;
import dev.rondo.etcd.wire.AuthRoleListRequest;
import dev.rondo.etcd.wire.AuthRoleListResponse;
import dev.rondo.etcd.wire.AuthRoleRevokePermissionRequest;
import dev.rondo.etcd.wire.AuthRoleRevokePermissionResponse;
import dev.rondo.etcd.wire.AuthStatusRequest;
import dev.rondo.etcd.wire.AuthStatusResponse;
import dev.rondo.etcd.wire.AuthUserAddRequest;
import dev.rondo.etcd.wire.AuthUserAddResponse;
import dev.rondo.etcd.wire.AuthUserChangePasswordRequest;
import dev.rondo.etcd.wire.AuthUserChangePasswordResponse;
import dev.rondo.etcd.wire.AuthUserDeleteRequest;
import dev.rondo.etcd.wire.AuthUserDeleteResponse;
import dev.rondo.etcd.wire.AuthUserGetRequest;
import dev.rondo.etcd.wire.AuthUserGetResponse;
import dev.rondo.etcd.wire.AuthUserGrantRoleRequest;
import dev.rondo.etcd.wire.AuthUserGrantRoleResponse;
import dev.rondo.etcd.wire.AuthUserListRequest;
import dev.rondo.etcd.wire.AuthUserListResponse;
import dev.rondo.etcd.wire.AuthUserRevokeRoleRequest;
import dev.rondo.etcd.wire.AuthUserRevokeRoleResponse;
import dev.rondo.etcd.wire.AuthenticateRequest;
import dev.rondo.etcd.wire.AuthenticateResponse;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import java.util.function.Function;

/**
 * etcd's Auth service: logins, users and roles. Passwords are hashed here, and never reach the log.
 */
final class AuthService extends AuthGrpc.AuthImplBase {
  private final Engine engine;

  AuthService(Engine engine) {
    this.engine = engine;
  }

  @Override
  public void authenticate(
      AuthenticateRequest request, StreamObserver<AuthenticateResponse> client) {
    UnaryResponder.send(
        client, () -> engine.auth().logIn(request.getName(), request.getPassword()));
  }

  @Override
  public void userAdd(AuthUserAddRequest request, StreamObserver<AuthUserAddResponse> client) {
    var user = UserAccount.newBuilder().setName(request.getName());
    if (request.getOptions().getNoPassword()) {
      send(client, AuthCommand.newBuilder().setUserAdd(user.setNoPassword(true)));
    } else if (request.getPassword().isEmpty() && !request.getHashedPassword().isEmpty()) {
      refuseHash(client);
    } else {
      send(
          client,
          request.getPassword(),
          hash -> AuthCommand.newBuilder().setUserAdd(user.setPassword(hash)));
    }
  }

  /** As in etcd, an empty password locks the user out. */
  @Override
  public void userChangePassword(
      AuthUserChangePasswordRequest request,
      StreamObserver<AuthUserChangePasswordResponse> client) {
    var user = UserAccount.newBuilder().setName(request.getName());
    if (!request.getPassword().isEmpty()) {
      send(
          client,
          request.getPassword(),
          hash -> AuthCommand.newBuilder().setUserChangePassword(user.setPassword(hash)));
    } else if (request.getHashedPassword().isEmpty()) {
      send(client, AuthCommand.newBuilder().setUserChangePassword(user));
    } else {
      refuseHash(client);
    }
  }

  @Override
  public void authEnable(AuthEnableRequest request, StreamObserver<AuthEnableResponse> client) {
    send(client, AuthCommand.newBuilder().setEnable(request));
  }

  @Override
  public void authDisable(AuthDisableRequest request, StreamObserver<AuthDisableResponse> client) {
    send(client, AuthCommand.newBuilder().setDisable(request));
  }

  @Override
  public void authStatus(AuthStatusRequest request, StreamObserver<AuthStatusResponse> client) {
    var command = AuthCommand.newBuilder().setStatus(request);
    if (engine.auth().hasNewerRules()) { // which ask for no login here
      UnaryResponder.send(
          client,
          () ->
              Callers.serveIf(
                  engine,
                  rights -> {},
                  () -> engine.auth().administer(command.build(), Caller.SERVER)));
    } else {
      send(client, command);
    }
  }

  @Override
  public void userGet(AuthUserGetRequest request, StreamObserver<AuthUserGetResponse> client) {
    send(client, AuthCommand.newBuilder().setUserGet(request));
  }

  @Override
  public void userList(AuthUserListRequest request, StreamObserver<AuthUserListResponse> client) {
    send(client, AuthCommand.newBuilder().setUserList(request));
  }

  @Override
  public void userDelete(
      AuthUserDeleteRequest request, StreamObserver<AuthUserDeleteResponse> client) {
    send(client, AuthCommand.newBuilder().setUserDelete(request));
  }

  @Override
  public void userGrantRole(
      AuthUserGrantRoleRequest request, StreamObserver<AuthUserGrantRoleResponse> client) {
    send(client, AuthCommand.newBuilder().setUserGrantRole(request));
  }

  @Override
  public void userRevokeRole(
      AuthUserRevokeRoleRequest request, StreamObserver<AuthUserRevokeRoleResponse> client) {
    send(client, AuthCommand.newBuilder().setUserRevokeRole(request));
  }

  @Override
  public void roleAdd(AuthRoleAddRequest request, StreamObserver<AuthRoleAddResponse> client) {
    send(client, AuthCommand.newBuilder().setRoleAdd(request));
  }

  @Override
  public void roleGet(AuthRoleGetRequest request, StreamObserver<AuthRoleGetResponse> client) {
    send(client, AuthCommand.newBuilder().setRoleGet(request));
  }

  @Override
  public void roleList(AuthRoleListRequest request, StreamObserver<AuthRoleListResponse> client) {
    send(client, AuthCommand.newBuilder().setRoleList(request));
  }

  @Override
  public void roleDelete(
      AuthRoleDeleteRequest request, StreamObserver<AuthRoleDeleteResponse> client) {
    send(client, AuthCommand.newBuilder().setRoleDelete(request));
  }

  @Override
  public void roleGrantPermission(
      AuthRoleGrantPermissionRequest request,
      StreamObserver<AuthRoleGrantPermissionResponse> client) {
    send(client, AuthCommand.newBuilder().setRoleGrantPermission(request));
  }

  @Override
  public void roleRevokePermission(
      AuthRoleRevokePermissionRequest request,
      StreamObserver<AuthRoleRevokePermissionResponse> client) {
    send(client, AuthCommand.newBuilder().setRoleRevokePermission(request));
  }

  private static void refuseHash(StreamObserver<?> client) {
    client.onError(
        Status.UNIMPLEMENTED
            .withDescription(
                "the companion does not accept bcrypt hashes; send the password itself")
            .asRuntimeException());
  }

  private <T extends MessageLite> void send(StreamObserver<T> client, AuthCommand.Builder command) {
    UnaryResponder.send(
        client,
        () -> Callers.serve(engine, caller -> engine.auth().administer(command.build(), caller)));
  }

  private <T extends MessageLite> void send(
      StreamObserver<T> client,
      String password,
      Function<PasswordHash, AuthCommand.Builder> command) {
    UnaryResponder.send(
        client,
        () ->
            Callers.serve(
                engine,
                caller ->
                    engine
                        .auth()
                        .hashPassword(password)
                        .thenCompose(
                            hash ->
                                engine.auth().administer(command.apply(hash).build(), caller))));
  }
}
