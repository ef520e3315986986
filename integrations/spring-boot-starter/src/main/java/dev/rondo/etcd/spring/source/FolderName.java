package dev.rondo.etcd.spring.source;

/**
 * The name of a folder that an application reads.
 *
 * @param prefix what its keys begin with, such as {@code config/shop,prod/}
 * @param isOfProfile whether the folder is for one profile
 */
public record FolderName(String prefix, boolean isOfProfile) {
  @Override
  public String toString() {
    return prefix;
  }
}
