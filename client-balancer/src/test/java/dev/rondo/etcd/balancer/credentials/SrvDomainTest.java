package dev.rondo.etcd.balancer.credentials;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SrvDomainTest {
  private static final CredentialBundle JDK_TRUST = CredentialBundle.tls(List.of(), null, null);

  private final SrvDomain domain = new SrvDomain("shop.test");

  @ParameterizedTest
  @ValueSource(strings = {"other.test/.shop.test", "other.test#.shop.test", "127.0.0.1", "test"})
  void aTargetThatIsNotAHostNameInTheDomainIsVerifiedAgainstTheDomain(String target) {
    domain.addTarget(target);

    assertThat(domain.mustBeInCertificate(target, JDK_TRUST)).isTrue();
  }

  @Test
  void aHostThatDnsHasNotReturnedIsVerifiedUnderItsOwnName() {
    domain.addTarget("stranger.test");

    assertThat(domain.mustBeInCertificate("advertised.test", JDK_TRUST)).isFalse();
  }

  @Test
  void stillVerifiesAnOutsideTargetAgainstTheDomainAfterTheTargetLimitIsReached() {
    for (int i = 0; i < SrvDomain.MAX_TARGETS; i++) {
      domain.addTarget("host" + i + ".test");
    }

    domain.addTarget("stranger.test");

    assertThat(domain.mustBeInCertificate("stranger.test", JDK_TRUST)).isTrue();
    assertThat(domain.mustBeInCertificate("m0.shop.test", JDK_TRUST)).isFalse();
  }
}
