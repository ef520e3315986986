package dev.rondo.etcd.integration.program;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.etcd.testing.Certificates;
import dev.rondo.etcd.testing.Command;
import dev.rondo.etcd.testing.MissingPrerequisite;
import dev.rondo.etcd.testing.etcd.EtcdBackend;
import dev.rondo.etcd.testing.run.FullRun;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs etcdctl, curl and a Python client against the program. */
@Timeout(300)
@FullRun.BeforeRelease
class ProgramClientsTest {
  private static final String PYTHON = "/usr/bin/python3";

  /** Path, body, status and a part of the response. */
  private static final String CALLS =
      """
      kv/put {'key':'YQ==','value':'Yg=='} 200 "revision"
      kv/range {'key':'YQ=='} 200 "value":"Yg=="
      auth/enable {} 400 root user does not exist
      auth/disable {} 200 "header"
      auth/status {} 200 "authRevision"
      auth/authenticate {} 400 authentication is not enabled
      auth/user/add {'name':'u'} 200 "header"
      auth/user/changepw {'name':'u','password':'p'} 200 "header"
      auth/role/add {'name':'r'} 200 "header"
      auth/role/grant {'name':'r','perm':{'key':'YQ=='}} 200 "header"
      auth/user/grant {'user':'u','role':'r'} 200 "header"
      auth/user/get {'name':'u'} 200 "roles":["r"]
      auth/user/list {} 200 "users":["u"]
      auth/role/get {'role':'r'} 200 "perm":[{"key":"YQ=="}]
      auth/role/list {} 200 "roles":["r"]
      auth/role/revoke {'role':'r','key':'YQ=='} 200 "header"
      auth/user/revoke {'name':'u','role':'r'} 200 "header"
      auth/role/delete {'role':'r'} 200 "header"
      auth/user/delete {'name':'u'} 200 "header"
      kv/txn {} 200 "succeeded":true
      kv/deleterange {'key':'YQ=='} 200 "deleted":"1"
      kv/compaction {'revision':99999} 400 future revision
      lease/grant {'ID':7,'TTL':600} 200 "TTL":"600"
      lease/keepalive {'ID':7} 200 "TTL":"600"}}
      lease/timetolive {'ID':7} 200 "grantedTTL":"600"
      kv/lease/timetolive {'ID':7} 200 "grantedTTL":"600"
      lease/leases {} 200 {"ID":"7"}
      kv/lease/leases {} 200 {"ID":"7"}
      lease/revoke {'ID':7} 200 "revision"
      kv/lease/revoke {'ID':7} 404 lease not found
      cluster/member/list {} 200 "clientURLs"
      cluster/member/add {} 400 URLs are invalid
      cluster/member/remove {'ID':1} 404 member not found
      cluster/member/update {'ID':1,'peerURLs':['http://a.invalid:1']} 404 member not found
      cluster/member/promote {'ID':1} 404 member not found
      maintenance/alarm {} 200 "revision"
      maintenance/status {} 200 "dbSize"
      maintenance/defragment {} 200 {}
      maintenance/hash {} 200 "hash"
      maintenance/hashkv {} 200 "compact_revision"
      maintenance/transfer-leadership {} 400 bad leader transferee
      """;

  private static final List<String> UNIMPLEMENTED =
      List.of("maintenance/snapshot", "maintenance/downgrade");

  private static Certificates certificates;
  private static ServerProcess plain;
  private static ServerProcess secure;

  @BeforeAll
  static void start() throws IOException {
    certificates = Certificates.create();
    var member = certificates.member(0);
    plain =
        ServerProcess.start(
            "-name",
            "dev",
            "--advertise-client-urls=http://a.invalid:1,http://b.invalid:1",
            "--listen-peer-urls=http://c.invalid:2",
            "--quota-backend-bytes=50000000");
    secure =
        ServerProcess.start(
            "--listen-client-urls=https://127.0.0.1:0",
            "--cert-file=" + member.certificate(),
            "--key-file=" + member.key(),
            "--trusted-ca-file=" + certificates.ca(),
            "--client-cert-auth");
  }

  @AfterAll
  static void stop() throws IOException {
    plain.close();
    secure.close();
    certificates.close();
  }

  static List<EtcdBackend> etcds() {
    return EtcdBackend.real();
  }

  @ParameterizedTest
  @MethodSource("etcds")
  void etcdctlWorksWithTheFlagsOfTheBanner(EtcdBackend backend) throws IOException {
    for (var server : List.of(plain, secure)) {
      assertThat(etcdctl(backend, server, "put hello world")).isEqualTo("OK\n");
      assertThat(etcdctl(backend, server, "get hello")).isEqualTo("hello\nworld\n");
      assertThat(etcdctl(backend, server, "lock door echo inside")).isEqualTo("inside\n");
      assertThat(etcdctl(backend, server, "endpoint health -w json")).contains("\"health\":true");
    }
    assertThat(etcdctl(backend, plain, "member list"))
        .contains("dev, http://c.invalid:2, http://a.invalid:1,http://b.invalid:1");
  }

  private static String etcdctl(EtcdBackend backend, ServerProcess server, String command)
      throws IOException {
    var client = certificates.client();
    var line =
        server
            .banner("try")
            .replace("etcdctl", "--dial-timeout=20s --command-timeout=20s")
            .replace("CA_FILE", certificates.ca().toString())
            .replace("CERT_FILE", client.certificate().toString())
            .replace("KEY_FILE", client.key().toString())
            .replace("put hello world", command);
    return backend.etcdctl().run(List.of(line.split(" ", -1)));
  }

  @ParameterizedTest
  @CsvSource({"false, 1.1", "true, 1.1", "true, 2"})
  void curlReachesEveryPath(boolean hasTls, String version) throws IOException {
    var curl = curl(hasTls, version);
    var ok = " HTTP/" + version + " 200";

    assertThat(curl.get("/health")).isEqualTo("{\"health\":\"true\",\"reason\":\"\"}" + ok);
    assertThat(curl.get("/version"))
        .isEqualTo("{\"etcdserver\":\"3.5.16\",\"etcdcluster\":\"3.5.0\"}" + ok);
    assertThat(curl.get("/metrics")).contains("\netcd_server_is_leader 1\n").endsWith(ok);
    for (var line : CALLS.lines().toList()) {
      var call = line.split(" ", 4);
      assertThat(curl.post("/v3/" + call[0], call[1])).as(line).endsWith(call[2]).contains(call[3]);
    }
    for (var path : UNIMPLEMENTED) {
      assertThat(curl.post("/v3/" + path, "{}")).as(path).contains("\"code\":12").endsWith("501");
    }
    var watch =
        curl.firstLines("/v3/watch", "{'create_request':{'key':'YQ==','start_revision':1}}", 2);
    assertThat(watch.get(1)).startsWith("{\"result\":").contains("\"value\":\"Yg==\"");
  }

  @ParameterizedTest
  @CsvSource({"false, 1.1", "true, 2"})
  void aBodyOfAHundredMegabytesIsRefused(boolean hasTls, String version, @TempDir Path folder)
      throws IOException {
    var curl = curl(hasTls, version);
    var body = folder.resolve("body").toString();
    try (var file = new RandomAccessFile(body, "rw")) {
      file.setLength(100_000_000);
    }

    assertThat(curl.get("/v3/kv/put", "-XPOST", "-T", body))
        .contains("the request body is larger than")
        .endsWith("413");
    assertThat(curl.get("/health")).endsWith("200");
  }

  private static Curl curl(boolean hasTls, String version) throws IOException {
    var client = certificates.client();
    return hasTls
        ? Curl.of(
            secure,
            "--http" + version,
            "--cacert",
            certificates.ca().toString(),
            "--cert",
            client.certificate().toString(),
            "--key",
            client.key().toString())
        : Curl.of(plain);
  }

  @ParameterizedTest
  @ValueSource(strings = {"--http1.1", "--http2"})
  void httpNeedsAClientCertificateToo(String version) throws IOException {
    var curl = Curl.of(secure, version, "--cacert", certificates.ca().toString());

    assertThat(curl.get("/health")).endsWith("000");
  }

  @Test
  void theMetricsShowTheQuota() throws IOException {
    assertThat(Curl.of(plain).get("/metrics"))
        .contains("\netcd_server_quota_backend_bytes 50000000\n");
  }

  @Test
  void aPythonClientOfTheGatewayWorks() throws IOException {
    if (!Files.isExecutable(Path.of(PYTHON))
        || Command.end(List.of(PYTHON, "-c", "import etcd3gw"), "").code() != 0) {
      throw new MissingPrerequisite("etcd3gw (Debian: python3-etcd3gw)");
    }
    var program =
        """
        import os, sys
        from etcd3gw.client import Etcd3Client
        etcd = Etcd3Client('127.0.0.1', int(sys.argv[1]), api_path='/v3/')
        etcd.session.trust_env = False
        events, cancel = etcd.watch('py')
        lease = etcd.lease(600)
        etcd.put('py', 'one', lease)
        print(next(events)['kv']['value'], lease.refresh(), lease.keys())
        print(etcd.replace('py', 'one', 'two'), etcd.create('py', 'three'), etcd.get('py'))
        with etcd.lock('door') as lock:
            print(lock.is_acquired(), flush=True)
        os._exit(0)
        """;
    int port = URI.create(plain.endpoints().get(0)).getPort();

    var output = Command.run(PYTHON, "-c", program, Integer.toString(port));

    assertThat(output.lines()).containsExactly("b'one' 600 [b'py']", "True False [b'two']", "True");
  }
}
