package dev.rondo.etcd.balancer.connect;

import static dev.rondo.etcd.testing.Patience.PATIENCE;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.rondo.etcd.balancer.Connection;
import dev.rondo.etcd.testing.ScriptedServer;
import dev.rondo.etcd.testing.TcpProxy;
import dev.rondo.etcd.wire.MaintenanceGrpc;
import dev.rondo.etcd.wire.ResponseHeader;
import dev.rondo.etcd.wire.StatusResponse;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.security.Security;
import java.util.StringJoiner;
import java.util.concurrent.FutureTask;

/**
 * Reconnects to a host while the operating system's DNS server fails. The program serves DNS
 * itself, because dnsmasq cannot be told to answer SERVFAIL for one name.
 */
final class SearchListProgram {
  private static final int NOERROR = 0;
  private static final int SERVFAIL = 2;
  private static final int NXDOMAIN = 3;
  private static final int HEADER_BYTES = 12;
  private static final short TYPE_A = 1;

  private static volatile int codeForHost = NOERROR;

  private SearchListProgram() {}

  /** Takes the endpoint's host, and the only name that exists in DNS. */
  public static void main(String[] arguments) throws IOException {
    Security.setProperty("networkaddress.cache.ttl", "0");
    var header = ResponseHeader.newBuilder().setClusterId(0xc1).setMemberId(1);
    StatusResponse status = StatusResponse.newBuilder().setHeader(header).build();
    try (DatagramSocket dns = new DatagramSocket(53, InetAddress.getLoopbackAddress());
        ScriptedServer server = ScriptedServer.start();
        TcpProxy path = TcpProxy.to("127.0.0.1", server.port())) {
      server.on(MaintenanceGrpc.getStatusMethod(), (request, call) -> call.reply(status));
      new Thread(new FutureTask<>(() -> serve(dns, arguments[1]))).start();
      try (Connection connection =
          Connection.builder()
              .endpoints("http://" + arguments[0] + ":" + path.port())
              .maxConnectionsPerEndpoint(1)
              .build()) {
        connection.awaitReady(PATIENCE);

        codeForHost = SERVFAIL;
        path.cut();
        awaitReason(connection, "no problem detected; DNS is failing", "answered ServFail");

        codeForHost = NXDOMAIN;
        path.refuse();
        awaitReason(connection, "cannot resolve host");
      }
    }
  }

  private static void awaitReason(Connection connection, String... parts) {
    await()
        .atMost(PATIENCE)
        .untilAsserted(() -> assertThat(connection.endpoints().get(0).reason()).contains(parts));
  }

  /** Answers queries until the socket is closed. */
  private static Void serve(DatagramSocket socket, String fullName) throws IOException {
    while (true) {
      var packet = new DatagramPacket(new byte[512], 512);
      socket.receive(packet);
      packet.setLength(turnIntoResponse(ByteBuffer.wrap(packet.getData()), fullName));
      socket.send(packet);
    }
  }

  /** Returns the length of the response. */
  private static int turnIntoResponse(ByteBuffer message, String fullName) {
    message.position(HEADER_BYTES);
    StringJoiner name = new StringJoiner(".");
    for (int length = message.get(); length > 0; length = message.get()) {
      byte[] label = new byte[length];
      message.get(label);
      name.add(new String(label, US_ASCII));
    }
    short type = message.getShort();
    short recordClass = message.getShort();
    int code = name.toString().equals(fullName) ? codeForHost : NXDOMAIN;
    boolean hasAddress = code == NOERROR && type == TYPE_A;
    message.putShort(2, (short) (0x8580 | code)); // an authoritative response
    message.putShort(6, (short) (hasAddress ? 1 : 0)).putInt(8, 0); // the record counts
    if (hasAddress) {
      message.putShort((short) (0xc000 | HEADER_BYTES)); // points to the name in the question
      message.putShort(type).putShort(recordClass).putInt(0); // with a TTL of 0
      message.putShort((short) 4).put(new byte[] {127, 0, 0, 1});
    }
    return message.position();
  }
}
