package dev.rondo.etcd.spring.connection;

import org.springframework.boot.diagnostics.AbstractFailureAnalyzer;
import org.springframework.boot.diagnostics.FailureAnalysis;

/**
 * Makes Spring Boot report an {@link EtcdConfigurationException} at startup as a plain message,
 * without a stack trace.
 */
final class ConfigurationFailureAnalyzer
    extends AbstractFailureAnalyzer<EtcdConfigurationException> {
  @Override
  protected FailureAnalysis analyze(Throwable root, EtcdConfigurationException cause) {
    return new FailureAnalysis(cause.getMessage(), null, cause);
  }
}
