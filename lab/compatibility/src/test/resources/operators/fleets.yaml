apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: fleets.sea.example.com
spec:
  group: sea.example.com
  scope: Namespaced
  names: {kind: Fleet, plural: fleets, singular: fleet}
  versions:
    - name: v1
      served: true
      storage: true
      subresources: {status: {}}
      schema:
        openAPIV3Schema:
          type: object
          properties:
            spec:
              type: object
              properties:
                ships: {type: array, items: {type: string}}
                harbour: {type: boolean}
            status:
              type: object
              properties:
                ships: {type: integer}
                admiral: {type: string}
