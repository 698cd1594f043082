apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: webapps.example.com}
spec:
  group: example.com
  names: {kind: WebApp, plural: webapps}
  scope: Namespaced
  versions:
    - name: v1
      served: true
      storage: true
      subresources: {status: {}}
      additionalPrinterColumns:
        - {name: Ready, type: integer, jsonPath: .status.readyReplicas}
        - {name: Leader, type: string, jsonPath: .status.leader}
        - {name: Epoch, type: integer, jsonPath: .status.epoch}
      schema:
        openAPIV3Schema:
          type: object
          required: [spec]
          properties:
            spec:
              type: object
              required: [image, command]
              properties:
                image: {type: string, minLength: 1}
                command: {type: array, minItems: 1, items: {type: string}}
                replicas: {type: integer, minimum: 0, maximum: 1000, default: 1}
                port: {type: integer, minimum: 1, maximum: 65535, default: 8080}
            status:
              type: object
              properties:
                observedGeneration: {type: integer}
                readyReplicas: {type: integer}
                leader: {type: string}
                epoch: {type: integer}
