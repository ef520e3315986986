package dev.rondo.etcd.companion;

import com.google.protobuf.ByteString;
import dev.rondo.etcd.wire.AuthGrpc;
import dev.rondo.etcd.wire.AuthenticateRequest;
import dev.rondo.etcd.wire.ClusterGrpc;
import dev.rondo.etcd.wire.HashKVRequest;
import dev.rondo.etcd.wire.KVGrpc;
import dev.rondo.etcd.wire.KVGrpc.KVBlockingStub;
import dev.rondo.etcd.wire.LeaseGrpc;
import dev.rondo.etcd.wire.MaintenanceGrpc;
import dev.rondo.etcd.wire.Member;
import dev.rondo.etcd.wire.MemberListRequest;
import dev.rondo.etcd.wire.PutRequest;
import dev.rondo.etcd.wire.RangeRequest;
import io.grpc.ClientInterceptor;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.AbstractStub;
import io.grpc.stub.MetadataUtils;
import java.io.IOException;
import java.net.Socket;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** A plain client of one member. */
record CompanionClient(ManagedChannel channel, Duration patience, ClientInterceptor login)
    implements AutoCloseable {
  private static final Metadata.Key<String> HAS_LEADER =
      Metadata.Key.of("hasleader", Metadata.ASCII_STRING_MARSHALLER);

  static CompanionClient of(CompanionMember member) {
    return of(member.endpoint());
  }

  static CompanionClient of(String endpoint) {
    var url = URI.create(endpoint);
    return new CompanionClient(
        NettyChannelBuilder.forAddress(url.getHost(), url.getPort()).usePlaintext().build(),
        Duration.ofSeconds(10),
        MetadataUtils.newAttachHeadersInterceptor(new Metadata()));
  }

  /** Returns whether all these endpoints refuse connections. */
  static boolean areRefused(List<String> endpoints) {
    return endpoints.stream().map(URI::create).allMatch(CompanionClient::isRefused);
  }

  private static boolean isRefused(URI url) {
    try {
      new Socket(url.getHost(), url.getPort()).close();
      return false;
    } catch (IOException e) {
      return true;
    }
  }

  CompanionClient within(Duration patience) {
    return new CompanionClient(channel, patience, login);
  }

  /** Logs in, and returns a client on the same channel that sends the token. */
  CompanionClient as(String user, String password) {
    return withToken(logIn(user, password));
  }

  String logIn(String user, String password) {
    return auth()
        .authenticate(AuthenticateRequest.newBuilder().setName(user).setPassword(password).build())
        .getToken();
  }

  CompanionClient withToken(String token) {
    var headers = new Metadata();
    headers.put(Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER), token);
    return new CompanionClient(
        channel, patience, MetadataUtils.newAttachHeadersInterceptor(headers));
  }

  private <S extends AbstractStub<S>> S prepare(S stub) {
    return stub.withDeadlineAfter(patience.toMillis(), TimeUnit.MILLISECONDS)
        .withInterceptors(login);
  }

  AuthGrpc.AuthBlockingStub auth() {
    return prepare(AuthGrpc.newBlockingStub(channel));
  }

  KVBlockingStub kv() {
    return prepare(KVGrpc.newBlockingStub(channel));
  }

  /** As {@link #kv}, but refused at once while the member knows no leader. */
  KVBlockingStub kvUnderALeader() {
    var headers = new Metadata();
    headers.put(HAS_LEADER, "true");
    return kv().withInterceptors(MetadataUtils.newAttachHeadersInterceptor(headers));
  }

  LeaseGrpc.LeaseBlockingStub leases() {
    return prepare(LeaseGrpc.newBlockingStub(channel));
  }

  ClusterGrpc.ClusterBlockingStub cluster() {
    return prepare(ClusterGrpc.newBlockingStub(channel));
  }

  MaintenanceGrpc.MaintenanceBlockingStub maintenance() {
    return prepare(MaintenanceGrpc.newBlockingStub(channel));
  }

  List<Member> members() {
    return cluster()
        .memberList(MemberListRequest.newBuilder().setLinearizable(true).build())
        .getMembersList();
  }

  void put(String key, String value) {
    kv().put(put(key).toBuilder().setValue(ByteString.copyFromUtf8(value)).build());
  }

  static PutRequest put(String key) {
    return PutRequest.newBuilder().setKey(ByteString.copyFromUtf8(key)).build();
  }

  static RangeRequest range(String key) {
    return RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8(key)).build();
  }

  String get(String key) {
    return kv().range(range(key)).getKvs(0).getValue().toStringUtf8();
  }

  String getLocally(String key) {
    var request = range(key).toBuilder().setSerializable(true).build();
    return kv().range(request).getKvs(0).getValue().toStringUtf8();
  }

  int hash(long revision) {
    return maintenance().hashKV(HashKVRequest.newBuilder().setRevision(revision).build()).getHash();
  }

  @Override
  public void close() {
    channel.shutdownNow();
  }
}
