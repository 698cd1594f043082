<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>dev.highlander</groupId>
    <artifactId>highlander</artifactId>
    <version>0.11.0-SNAPSHOT</version>
    <relativePath>../pom.xml</relativePath>
  </parent>

  <artifactId>highlander-deploy</artifactId>
  <name>Highlander :: deploy</name>
  <description>Tests only: the chart and the manifests beside this file, rendered by Helm and taken by an API server.</description>

  <dependencies>
    <dependency>
      <groupId>dev.highlander</groupId>
      <artifactId>highlander-app</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>dev.highlander</groupId>
      <artifactId>highlander-testkit</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>com.marcnuri.helm-java</groupId>
      <artifactId>helm-java</artifactId>
      <version>${helm.version}</version>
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
    <!-- Runs the health checks for Argo CD, which are Lua. -->
    <dependency>
      <groupId>org.luaj</groupId>
      <artifactId>luaj-jse</artifactId>
      <version>3.0.1</version>
      <scope>test</scope>
    </dependency>
    <!-- The Prometheus Operator's kinds, to check what is written for it. -->
    <dependency>
      <groupId>io.fabric8</groupId>
      <artifactId>openshift-model-monitoring</artifactId>
      <version>7.9.0</version>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>dev.highlander</groupId>
      <artifactId>highlander-test-support</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>
</project>
