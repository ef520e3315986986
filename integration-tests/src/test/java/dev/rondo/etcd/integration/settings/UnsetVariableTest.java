package dev.rondo.etcd.integration.settings;

import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.balancer.DnsSrv;
import dev.rondo.etcd.balancer.Tls;
import dev.rondo.etcd.balancer.UserPassword;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests settings that come from a variable which is not set. */
class UnsetVariableTest {
  private static final String HINT = " (is its environment variable or property set?)";
  private static final Path FILE = Path.of("unread");

  private static Arguments text(String name, Consumer<String> setter) {
    return arguments(name, setter);
  }

  private static Arguments file(String name, Consumer<Path> setter) {
    return arguments(name, setter);
  }

  static Stream<Arguments> texts() {
    return Stream.of(
        text("endpoints", unset -> Etcd.builder().endpoints(unset)),
        text("endpoints", unset -> Etcd.builder().endpoints(Arrays.asList("a:1", unset))),
        text("user", unset -> Etcd.builder().user(unset, "password")),
        text("user", unset -> Etcd.builder().userFrom(unset, FILE)),
        text("user", unset -> UserPassword.of(unset, "password")),
        text("password", unset -> Etcd.builder().user("user", unset)),
        text("password", unset -> UserPassword.of("user", unset)),
        text("token", unset -> Etcd.builder().token(unset)),
        text("httpProxy", unset -> Etcd.builder().httpProxy(unset)),
        text("serverName", unset -> Tls.builder().serverName(unset)),
        text("domain", unset -> DnsSrv.of(unset)),
        text("serviceName", unset -> DnsSrv.builder("etcd.test").serviceName(unset)));
  }

  static Stream<Arguments> files() {
    return Stream.of(
        file("userFile", unset -> Etcd.builder().userFrom(unset, FILE)),
        file("passwordFile", unset -> Etcd.builder().userFrom("user", unset)),
        file("the token file", unset -> Etcd.builder().tokenFrom(unset)),
        file("trust", unset -> Tls.builder().trust(unset)),
        file("trustStore", unset -> Tls.builder().trustStore(unset, new char[0])),
        file("keyStore", unset -> Tls.builder().keyStore(unset, new char[0])),
        file("chain", unset -> Tls.builder().identity(unset, FILE)),
        file("key", unset -> Tls.builder().identity(FILE, unset)));
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource({"texts", "files"})
  void nullIsRefusedWithTheNameOfTheSetting(String name, Consumer<?> setter) {
    assertThatThrownBy(() -> setter.accept(null))
        .isInstanceOf(NullPointerException.class)
        .hasMessage(name + " must not be null" + HINT);
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("files")
  void anEmptyPathIsRefusedWithTheNameOfTheSetting(String name, Consumer<Path> setter) {
    assertThatThrownBy(() -> setter.accept(Path.of("")))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessage(name + " must not be an empty path" + HINT);
  }
}
