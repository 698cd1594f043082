<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>dev.highlander</groupId>
    <artifactId>highlander</artifactId>
    <version>0.11.0-SNAPSHOT</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>

  <artifactId>highlander-compatibility</artifactId>
  <name>Highlander :: lab/compatibility</name>
  <description>Tests only: software written for Kubernetes, unchanged, on the cluster that "highlander up" starts.</description>

  <properties>
    <client-java.version>27.0.1</client-java.version>
    <helm-java.version>0.0.21</helm-java.version>
  </properties>

  <dependencies>
    <dependency>
      <groupId>dev.highlander</groupId>
      <artifactId>highlander-lab-app</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>dev.highlander</groupId>
      <artifactId>highlander-operator</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>com.marcnuri.helm-java</groupId>
      <artifactId>helm-java</artifactId>
      <version>${helm-java.version}</version>
      <scope>test</scope>
      <exclusions>
        <!-- 20 MB each. On another platform than Linux on x86-64 it fetches its own when it is first used. -->
        <exclusion>
          <groupId>com.marcnuri.helm-java</groupId>
          <artifactId>darwin-amd64</artifactId>
        </exclusion>
        <exclusion>
          <groupId>com.marcnuri.helm-java</groupId>
          <artifactId>darwin-arm64</artifactId>
        </exclusion>
        <exclusion>
          <groupId>com.marcnuri.helm-java</groupId>
          <artifactId>linux-arm64</artifactId>
        </exclusion>
        <exclusion>
          <groupId>com.marcnuri.helm-java</groupId>
          <artifactId>windows-amd64</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <dependency>
      <groupId>io.javaoperatorsdk</groupId>
      <artifactId>operator-framework</artifactId>
      <version>${operator-sdk.version}</version>
      <scope>test</scope>
    </dependency>
    <dependency>
      <!-- The official client brings an older one, which CEL refuses. -->
      <groupId>com.google.protobuf</groupId>
      <artifactId>protobuf-java</artifactId>
      <version>${protobuf.version}</version>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.kubernetes</groupId>
      <artifactId>client-java-extended</artifactId>
      <version>${client-java.version}</version>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>dev.highlander</groupId>
      <artifactId>highlander-test-support</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>
</project>
