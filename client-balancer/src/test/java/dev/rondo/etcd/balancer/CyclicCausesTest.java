package dev.rondo.etcd.balancer;

import static dev.rondo.etcd.balancer.ConnectionTest.GET;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.balancer.grpc.GrpcTuning;
import dev.rondo.etcd.balancer.internal.Blocking;
import dev.rondo.etcd.balancer.internal.Calls;
import dev.rondo.etcd.testing.Certificates;
import dev.rondo.etcd.testing.ScriptedServer;
import dev.rondo.etcd.testing.Slow;
import dev.rondo.etcd.wire.RangeRequest;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.MethodDescriptor;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509TrustManager;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests that calls and connection attempts end if user code throws a cyclic chain of causes. */
@Timeout(60)
@Slow
class CyclicCausesTest {
  private static <T extends Exception> T cyclic(T failure) {
    failure.initCause(new IOException("the cause", failure));
    return failure;
  }

  private static void get(Connection connection) {
    Blocking.await(
        Calls.over(connection).call(GET, RangeRequest.getDefaultInstance(), answer -> answer));
  }

  @Test
  void aCallFailsWithTheExceptionOfAnInterceptor() {
    var thrown = cyclic(new IllegalStateException("thrown by the test"));
    var interceptor =
        new ClientInterceptor() {
          @Override
          public <Q, R> ClientCall<Q, R> interceptCall(
              MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
            if (method.getFullMethodName().endsWith("/Range")) {
              throw thrown;
            }
            return next.newCall(method, options);
          }
        };
    try (ScriptedServer server = ScriptedServer.start();
        Connection connection =
            Connection.builder()
                .endpoints(server.endpoint())
                .grpc(GrpcTuning.builder().interceptor(interceptor).build())
                .build()) {
      assertThatThrownBy(() -> get(connection))
          .isInstanceOf(EtcdException.class)
          .hasMessageContaining("an interceptor failed (thrown by the test)")
          .cause()
          .isSameAs(thrown);
    }
  }

  @Test
  void aCallFailsIfTheTokenSupplierThrows() {
    try (ScriptedServer server = ScriptedServer.start();
        Connection connection =
            Connection.builder()
                .endpoints(server.endpoint())
                .calls(calls -> calls.timeout(Duration.ofMillis(500)))
                .tokenFrom(
                    () -> {
                      throw cyclic(new IllegalStateException("thrown by the test"));
                    })
                .build()) {
      await()
          .untilAsserted(
              () ->
                  assertThatThrownBy(() -> get(connection))
                      .isInstanceOf(EtcdException.class)
                      .hasMessageContaining("the supplier threw java.lang.IllegalStateException"));
    }
  }

  @Test
  void aConnectionAttemptFailsWithTheExceptionOfATrustManager() throws GeneralSecurityException {
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(null, new TrustManager[] {new ThrowingTrustManager()}, null);
    try (Certificates certificates = Certificates.create();
        ScriptedServer server = ScriptedServer.builder().tls(certificates.ip("127.0.0.1")).start();
        Connection connection =
            Connection.builder()
                .endpoints(server.endpoint())
                .tls(Tls.builder().sslContext(context).build())
                .build()) {
      await()
          .untilAsserted(
              () ->
                  assertThat(connection.endpoints().get(0).lastFailure())
                      .hasValueSatisfying(
                          failure -> assertThat(failure.reason()).contains("thrown by the test")));
    }
  }

  private static final class ThrowingTrustManager implements X509TrustManager {
    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType)
        throws CertificateException {
      throw cyclic(new CertificateException("thrown by the test"));
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType) {
      throw new UnsupportedOperationException();
    }

    @Override
    public X509Certificate[] getAcceptedIssuers() {
      return new X509Certificate[0];
    }
  }
}
