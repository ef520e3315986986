package dev.rondo.etcd.balancer.credentials;

import static java.nio.charset.StandardCharsets.US_ASCII;

import com.google.common.primitives.Bytes;
import java.io.IOException;
import java.security.cert.CertificateException;
import java.security.cert.X509CertSelector;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The DNS names and IP addresses among a server's subject alternative names. Like Go, and unlike
 * the JDK, this class ignores the common name.
 */
final class ServerNames {
  private static final String NAME_CONSTRAINTS = "2.5.29.30";

  // the types of subject alternative names
  private static final int DNS_NAME = 2;
  private static final int IP_ADDRESS = 7;

  private final List<String> dnsNames;
  private final List<String> addresses;

  ServerNames(X509Certificate server) throws CertificateException {
    Collection<List<?>> all = server.getSubjectAlternativeNames();
    this.dnsNames = all == null ? new ArrayList<>() : ofType(DNS_NAME, all);
    this.addresses = all == null ? List.of() : ofType(IP_ADDRESS, all);
  }

  private static List<String> ofType(int type, Collection<List<?>> all) {
    return all.stream()
        .filter(name -> name.get(0).equals(type))
        .map(name -> (String) name.get(1))
        .collect(Collectors.toCollection(ArrayList::new));
  }

  /**
   * Checks that the certificate lists {@code host} or one of {@code wildcards}. From then on, name
   * constraints also apply to the host itself, which a CA may exclude although it allows the
   * wildcard.
   */
  void require(String host, String... wildcards) throws CertificateException {
    List<String> accepted = Stream.concat(Stream.of(host), Stream.of(wildcards)).toList();
    if (dnsNames.stream().noneMatch(name -> accepted.stream().anyMatch(name::equalsIgnoreCase))) {
      throw new CertificateException(
          "No subject alternative DNS name is exactly "
              + String.join(" or ", accepted)
              + "; the certificate has "
              + (dnsNames.isEmpty() ? "none, and its common name (CN) does not count" : dnsNames));
    }
    dnsNames.add(host);
  }

  /** Returns whether the name constraints of {@code ca}, if it has any, allow all names. */
  boolean arePermittedBy(X509Certificate ca) {
    if (ca.getExtensionValue(NAME_CONSTRAINTS) == null) {
      return true;
    }
    var selector = new X509CertSelector();
    try {
      for (String name : dnsNames) {
        selector.addPathToName(DNS_NAME, ia5String(name));
      }
      for (String address : addresses) {
        selector.addPathToName(IP_ADDRESS, address);
      }
    } catch (IOException e) {
      return false;
    }
    return selector.match(ca);
  }

  /** Encodes a name in DER. As text, the selector would reject wildcards and underscores. */
  private static byte[] ia5String(String name) {
    byte length = (byte) name.length();
    byte[] header =
        length >= 0 ? new byte[] {0x16, length} : new byte[] {0x16, (byte) 0x81, length};
    return Bytes.concat(header, name.getBytes(US_ASCII));
  }
}
