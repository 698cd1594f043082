<?xml version="1.0" encoding="UTF-8"?>
<!-- Tests against a Kubernetes API in the JVM, with the library versions that Spring Boot chooses: docs/cluster/testkit.md. -->
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>org.springframework.boot</groupId>
    <artifactId>spring-boot-starter-parent</artifactId>
    <version>4.2.1</version>
    <relativePath/>
  </parent>

  <groupId>com.example</groupId>
  <artifactId>testkit-example</artifactId>
  <version>1</version>

  <properties>
    <highlander.version>0.11.0-SNAPSHOT</highlander.version>
    <!-- Where scripts/release has staged the artifacts. -->
    <highlander.repository>file://${project.basedir}/../../target/release</highlander.repository>
    <java.version>25</java.version>
  </properties>

  <repositories>
    <repository>
      <id>highlander</id>
      <url>${highlander.repository}</url>
    </repository>
  </repositories>

  <dependencyManagement>
    <dependencies>
      <dependency>
        <groupId>dev.highlander</groupId>
        <artifactId>highlander-bom</artifactId>
        <version>${highlander.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
    </dependencies>
  </dependencyManagement>

  <dependencies>
    <dependency>
      <groupId>dev.highlander</groupId>
      <artifactId>highlander-testkit-controllers</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.springframework.boot</groupId>
      <artifactId>spring-boot-starter-test</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>
</project>
