package dev.rondo.etcd.balancer;

import dev.rondo.etcd.api.CallSettings;
import dev.rondo.etcd.balancer.connect.TlsSettingNames;
import dev.rondo.etcd.balancer.credentials.UserCredentials;
import dev.rondo.etcd.balancer.endpoint.Endpoint;
import dev.rondo.etcd.files.GoSyntax;
import java.io.File;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Converts the environment variables of {@code etcdctl} to the builder's settings. Each method
 * returns empty if its variables are not set, and throws an {@link IllegalArgumentException} that
 * names the variable if a value is invalid. No message includes the value of a variable that may
 * hold a secret.
 */
final class EtcdctlVariables {
  static final String DEFAULT_ENDPOINT = "127.0.0.1:2379";

  private static final String ENDPOINTS = "ETCDCTL_ENDPOINTS";
  private static final String DISCOVERY_SRV = "ETCDCTL_DISCOVERY_SRV";
  private static final String DISCOVERY_SRV_NAME = "ETCDCTL_DISCOVERY_SRV_NAME";
  private static final String INSECURE_DISCOVERY = "ETCDCTL_INSECURE_DISCOVERY";
  private static final String INSECURE_TRANSPORT = "ETCDCTL_INSECURE_TRANSPORT";
  private static final String SKIP_TLS_VERIFY = "ETCDCTL_INSECURE_SKIP_TLS_VERIFY";
  private static final String CACERT = "ETCDCTL_CACERT";
  private static final String CERT = "ETCDCTL_CERT";
  private static final String KEY = "ETCDCTL_KEY";
  private static final String USER = "ETCDCTL_USER";
  private static final String PASSWORD = "ETCDCTL_PASSWORD";
  private static final String JWT_TOKEN = "ETCDCTL_AUTH_JWT_TOKEN";
  private static final String DIAL_TIMEOUT = "ETCDCTL_DIAL_TIMEOUT";
  private static final String COMMAND_TIMEOUT = "ETCDCTL_COMMAND_TIMEOUT";

  /** How the advice for a failed TLS handshake refers to the variables. */
  static final TlsSettingNames TLS_NAMES =
      new TlsSettingNames(
          CACERT, CERT + " and " + KEY, TlsSettingNames.OF_THE_BUILDER.serverName());

  /** What the JVM puts in place of bytes that the locale's encoding cannot decode. */
  private static final char UNDECODABLE = '\uFFFD';

  private final Map<String, String> variables;

  EtcdctlVariables(Map<String, String> variables) {
    this.variables = variables;
  }

  /** Returns empty if there is SRV discovery, which etcdctl prefers. */
  Optional<Endpoints> endpoints() {
    if (isSet(DISCOVERY_SRV)) {
      return Optional.empty();
    }
    Optional<String> needsTls = variableThatNeedsTls();
    Optional<Endpoints> endpoints =
        read(ENDPOINTS, text -> Endpoints.parse(List.of(text), needsTls.isPresent()));
    if (needsTls.isPresent() && endpoints.isPresent()) {
      Endpoint first = endpoints.get().list().get(0);
      if (!first.isSecure()) {
        throw new IllegalArgumentException(
            "%s asks for TLS, but %s has the plaintext endpoint %s. Start the endpoints with https:// or unixs://, or unset %s"
                .formatted(needsTls.get(), ENDPOINTS, first, needsTls.get()));
      }
    }
    return endpoints;
  }

  Optional<DnsSrv> discovery() {
    Optional<DnsSrv.Builder> srv = read(DISCOVERY_SRV, DnsSrv::builder);
    if (is(true, INSECURE_DISCOVERY) && srv.isPresent()) {
      throw new IllegalArgumentException(
          INSECURE_DISCOVERY
              + " must not be true, because a forged DNS response could then turn TLS off. Unset it."
              + " For a cluster without TLS, call discover(...) with DnsSrv.Builder.plaintext(true)");
    }
    return srv.map(
        builder -> read(DISCOVERY_SRV_NAME, builder::serviceName).orElse(builder).build());
  }

  Optional<Tls> tls() {
    if (is(true, SKIP_TLS_VERIFY)) {
      throw new IllegalArgumentException(
          SKIP_TLS_VERIFY
              + " must not be true, because the client always verifies the servers. Unset it, and"
              + " set "
              + CACERT
              + " to the file with the cluster's CA certificate");
    }
    if (variableThatNeedsTls().isEmpty()) {
      return Optional.empty();
    }
    if (isSet(CERT) != isSet(KEY)) {
      throw new IllegalArgumentException(
          "%s and %s must be set together, but only %s is set"
              .formatted(CERT, KEY, isSet(CERT) ? CERT : KEY));
    }
    Tls.Builder tls = Tls.builder();
    file(CACERT).ifPresent(ca -> naming(CACERT, () -> tls.trust(ca)));
    if (isSet(CERT)) {
      Path chain = file(CERT).orElseThrow();
      Path key = file(KEY).orElseThrow();
      naming(CERT + " or " + KEY, () -> tls.identity(chain, key));
    }
    return Optional.of(tls.build());
  }

  private Optional<String> variableThatNeedsTls() {
    if (is(false, INSECURE_TRANSPORT)) {
      return Optional.of(INSECURE_TRANSPORT);
    }
    return List.of(CACERT, CERT, KEY).stream().filter(this::isSet).findFirst();
  }

  /** Does not show a value that is not a file, because it may be the key itself. */
  private Optional<Path> file(String name) {
    Optional<File> file = value(name).map(File::new);
    if (file.isPresent() && !file.get().canRead()) {
      throw new IllegalArgumentException(
          name
              + " must be the path of a readable file. Check the path and the file's permissions."
              + " For PEM text, use Tls.Builder.trustPem(...) or identityPem(...)");
    }
    return file.map(File::toPath);
  }

  Optional<UserCredentials> user() {
    if (isSet(JWT_TOKEN)) { // ignoring it would authenticate as another user than etcdctl does
      throw new IllegalArgumentException(
          JWT_TOKEN + " is not supported. Unset it, and pass the token to token(...)");
    }
    return value(USER).map(this::credentials);
  }

  private UserCredentials credentials(String user) {
    Optional<String> separate = value(PASSWORD);
    int colon = user.indexOf(':');
    if (colon >= 0 && separate.isPresent()) {
      // etcdctl takes all of it for the name, which error messages would then show.
      throw new IllegalArgumentException(
          "%s must not contain a colon if %s is set. Set the password in only one of them. If the user name has a colon, unset both and call user(...)"
              .formatted(USER, PASSWORD));
    }
    String name = colon < 0 ? user : user.substring(0, colon);
    String password = colon < 0 ? separate.orElse("") : user.substring(colon + 1);
    if (password.isEmpty()) {
      throw new IllegalArgumentException(
          "%s has no password. Set it to user:password, or set %s".formatted(USER, PASSWORD));
    }
    String origin = colon < 0 ? USER + " and " + PASSWORD : USER;
    return naming(USER, () -> UserCredentials.password(name, password.toCharArray(), origin));
  }

  Optional<Duration> connectTimeout() {
    return read(
        DIAL_TIMEOUT,
        text -> {
          Duration timeout = GoSyntax.duration(text);
          ConnectionBuilder.requireDurationInRange("the timeout", timeout);
          return timeout;
        });
  }

  /** Returns {@code calls} with the timeout of the environment. */
  Optional<CallSettings> calls(CallSettings calls) {
    return read(COMMAND_TIMEOUT, text -> calls.with(call -> call.timeout(GoSyntax.duration(text))));
  }

  private boolean is(boolean expected, String name) {
    return read(name, GoSyntax::bool).equals(Optional.of(expected));
  }

  private boolean isSet(String name) {
    return value(name).isPresent();
  }

  private <T> Optional<T> read(String name, Function<String, T> parser) {
    return value(name).map(text -> naming(name, () -> parser.apply(text)));
  }

  /** An empty variable counts as not set, as in etcdctl. */
  private Optional<String> value(String name) {
    Optional<String> value =
        Optional.ofNullable(variables.get(name)).filter(text -> !text.isEmpty());
    if (value.isPresent() && value.get().indexOf(UNDECODABLE) >= 0) {
      throw new IllegalArgumentException(
          name
              + " has characters that Java cannot decode in the locale of this process. Write the"
              + " value in UTF-8, and set LC_ALL=C.UTF-8");
    }
    return value;
  }

  private static <T> T naming(String name, Supplier<T> step) {
    try {
      return step.get();
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException(name + " is invalid: " + e.getMessage(), e);
    }
  }
}
